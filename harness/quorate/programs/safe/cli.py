"""The command line of quorate-safe."""

from __future__ import annotations

import argparse
import json
import sys
import time
from collections.abc import Iterator

from quorate.programs.safe.aftermath import Aftermath
from quorate.programs.safe.discarding import copy_problems, may_discard
from quorate.programs.safe.growing import may_grow
from quorate.programs.safe.health import BUSY, GIVEN_UP, health
from quorate.programs.safe.members import Members
from quorate.programs.safe.node_steps import (
    may_confirm,
    may_leave,
    may_mask,
    may_reboot,
    may_return,
    may_take_out,
)
from quorate.programs.safe.outputs import service_in_words
from quorate.programs.safe.question import FORMS, forecast, foresee, is_step
from quorate.programs.safe.replacing import (
    daemon_problems,
    host_specific_settings,
    new_volume_problems,
    signs_of_earlier_use,
)
from quorate.programs.safe.shell import DEADLINE_S, Unanswered, ask

DESCRIPTION = """Says whether a step is safe for the cluster now. It only reads.

Ends with 0 if it is, and else with 1 and the reasons. It needs SSH as root to the other nodes.
"""
PAUSE_S = 10


def forecast_lines(answer: Aftermath) -> Iterator[str]:
    """Yield the lines of a forecast, without its harms."""
    yield f"quorum: {', '.join(answer.quorate) or 'nobody'}"
    if answer.fenced:
        yield f"fenced: {' or '.join(answer.fenced)}"
    for service, places in answer.before.items():
        if places != (after := answer.after.get(service, ["nowhere"])):
            yield f"{service_in_words(service)}: {', '.join(places)} -> {', '.join(after)}"
    if answer.restarts:
        yield f"interrupted on the way: {', '.join(answer.restarts)}"


def reasons_against_step(nodes: Members, options: argparse.Namespace) -> Iterator[str]:
    """Yield what speaks against the step that the options name."""
    if options.step:
        answer = foresee(nodes, *options.step)
        print(*forecast_lines(answer), sep="\n", flush=True)
        yield from (harm.text for harm in answer.harms)
    if options.without:
        yield from may_leave(nodes, options.without)
    if options.bring_back:
        yield from may_return(nodes, options.bring_back, options.without or "")
    if options.take_out:
        yield from may_take_out(nodes, options.take_out)
    if options.discard:
        against_discard = list(may_discard(nodes, options.discard))
        yield from against_discard
        file = options.saved_in or options.save_to
        if file and not against_discard:
            yield from copy_problems(nodes, options.discard, file, is_saved=bool(options.saved_in))
    if options.grow:
        yield from may_grow(nodes, options.grow, options.peers)


def check_once(options: argparse.Namespace, *, is_last: bool) -> Iterator[str]:
    """Yield why the step in `options` is not safe now; `is_last` if no wait follows.

    Some steps are for a machine on which no cluster runs, so they skip the check of its health.
    """
    nodes = Members(ask, options.peers[0] if options.reboot or options.replace else "")
    if options.mask:
        yield from may_mask(nodes)
    elif options.reboot:
        yield from may_reboot(nodes)
    elif options.confirm:
        yield from may_confirm(nodes, options.confirm)
    elif options.replace:
        yield from signs_of_earlier_use(nodes, options.replace[0])
        yield from new_volume_problems(nodes, options.replace[1], options.peers)
        yield from daemon_problems(nodes)
        yield from host_specific_settings(nodes, options.peers)
    elif options.bring_back and not options.without:
        yield from reasons_against_step(nodes, options)
    else:
        is_busy = is_ill = False
        returning = options.step[1] if options.step and options.step[0] == "back" else ""
        absent, leaving = options.without or returning, options.take_out or ""
        for reason in health(nodes, absent, options.discard or "", leaving, is_last=is_last):
            is_ill = True
            is_busy = is_busy or reason.startswith(BUSY)
            yield reason
        if not is_busy and (is_last or not is_ill):
            yield from reasons_against_step(nodes, options)


def reasons(options: argparse.Namespace, *, is_last: bool) -> list[str]:
    """Return each distinct reason why the step in `options` is not safe, also a missing answer."""
    distinct: dict[str, None] = {}
    try:
        for reason in check_once(options, is_last=is_last):
            distinct[reason] = None
    except Unanswered as error:
        distinct[str(error)] = None
    return [*distinct]


def print_json(step: list[str]) -> int:
    """Print the forecast for `step` as JSON, and return the exit status: 0 without any harm."""
    try:
        answer = forecast(ask, *step)
    except Unanswered as error:
        print(json.dumps({"unknown": str(error)}))
        return 1
    print(json.dumps({**answer._asdict(), "harms": [harm._asdict() for harm in answer.harms]}))
    return 1 if answer.harms else 0


def read_options(words: list[str] | None = None) -> argparse.Namespace:
    """Parse the command line `words`, and return the options. Exit with 2 if they are wrong."""
    parser = argparse.ArgumentParser(prog="quorate-safe", description=DESCRIPTION)
    step = parser.add_mutually_exclusive_group().add_argument
    step("--if", dest="step", nargs="+", metavar="WORD", help=f"what would happen after: {FORMS}")
    step("--without", metavar="NODE", help="it is out, and the others carry all")
    step("--take-out", metavar="NODE", help="it is this node, and the others can carry all")
    step("--discard", metavar="RES", help="this node's replica has a split brain, and is unused")
    step("--grow", nargs=4, metavar=("RES", "VM", "DEVICE", "MORE"), help="that disk can grow")
    step("--replace", nargs=2, metavar=("DISK", "GROUP"), help="this machine is new and complete")
    step("--confirm", metavar="NODE", help="it waits for its fencing, and shows no sign of life")
    step("--reboot", action="store_true", help="nothing else depends on this machine")
    step("--mask", action="store_true", help="Pacemaker owns each VM and DRBD resource here")
    option = parser.add_argument
    option("--bring-back", metavar="NODE", help="its return interrupts nothing; also for --without")
    option("--peers", nargs="+", metavar="NODE", help="for --grow, --replace and --reboot")
    option("--save-to", metavar="FILE", help="for --discard: there is room for this new copy")
    option("--saved-in", metavar="FILE", help="for --discard: this is a copy of the replica")
    option("--json", action="store_true", help="print the forecast of --if, and check no health")
    option("--wait", metavar="SECONDS", type=int, default=0, help="until it is safe")
    options = parser.parse_args(words)
    check_options(parser, options)
    return options


def check_options(parser: argparse.ArgumentParser, options: argparse.Namespace) -> None:
    """End with 2 if the options do not fit together."""
    for value in vars(options).values():
        words = value if isinstance(value, list) else [value]
        if "" in words:
            parser.error("the name is empty; set the variable")
    if options.step and not is_step(*options.step):
        parser.error(f"--if takes one of: {FORMS}")
    others = (options.step, options.take_out, options.discard, options.grow, options.replace)
    if options.bring_back and any((*others, options.confirm, options.reboot, options.mask)):
        parser.error("--bring-back stands alone, or with --without")
    if options.json and not options.step:
        parser.error("--json needs --if")
    if (options.save_to or options.saved_in) and not options.discard:
        parser.error("--save-to and --saved-in need --discard")
    if (options.grow or options.replace or options.reboot) and not options.peers:
        parser.error("name the other data nodes with --peers")


def main() -> None:
    """Check the step until it is safe or --wait is over, and exit with the reasons if it is not."""
    options = read_options()
    if options.json:
        sys.exit(print_json(options.step))
    end_s = time.monotonic() + options.wait
    last_printed = ""
    while True:
        is_last = time.monotonic() >= end_s
        open_reasons = reasons(options, is_last=is_last)
        why = "; ".join(open_reasons)
        if not why:
            print("safe")
            return
        is_only_busy = all(reason.startswith(BUSY) for reason in open_reasons)
        may_wait_longer = is_only_busy and time.monotonic() < end_s + DEADLINE_S
        is_hopeless = options.without and GIVEN_UP in why and BUSY not in why
        if is_hopeless or (is_last and not may_wait_longer):
            sys.exit(f"not safe: {why}")
        if why != last_printed:
            print(f"waiting: {why}", flush=True)
            last_printed = why
        time.sleep(PAUSE_S)
