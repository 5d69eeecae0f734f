"""The command line of quorate-safe."""

from __future__ import annotations

import argparse
import json
import sys
import time
from collections.abc import Iterator

from quorate.programs.safe.aftermath import Aftermath
from quorate.programs.safe.discarding import may_discard, of_copy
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
from quorate.programs.safe.outputs import spoken
from quorate.programs.safe.question import FORMS, forecast, foresee, is_step
from quorate.programs.safe.replacing import (
    of_new_daemons,
    of_new_machine,
    of_new_volumes,
    of_own_files,
)
from quorate.programs.safe.shell import DEADLINE_S, Unanswered, ask

DESCRIPTION = """Says whether a step is safe for the cluster now. It only reads.

Ends with 0 if it is, and else with 1 and the reasons. It needs SSH as root to the other nodes.
"""
PAUSE_S = 10


def described(answer: Aftermath) -> Iterator[str]:
    """Yield the lines of a forecast, without its harms."""
    yield f"quorum: {', '.join(answer.quorate) or 'nobody'}"
    if answer.fenced:
        yield f"fenced: {' or '.join(answer.fenced)}"
    for service, places in answer.before.items():
        if places != (after := answer.after.get(service, ["nowhere"])):
            yield f"{spoken(service)}: {', '.join(places)} -> {', '.join(after)}"
    if answer.restarts:
        yield f"interrupted on the way: {', '.join(answer.restarts)}"


def of_step(nodes: Members, options: argparse.Namespace) -> Iterator[str]:
    """Yield what speaks against the step that the options name."""
    if options.step:
        answer = foresee(nodes, *options.step)
        print(*described(answer), sep="\n", flush=True)
        yield from (harm.text for harm in answer.harms)
    if options.without:
        yield from may_leave(nodes, options.without)
    if options.bring_back:
        yield from may_return(nodes, options.bring_back, options.without or "")
    if options.take_out:
        yield from may_take_out(nodes, options.take_out)
    if options.discard:
        yield from (found := [*may_discard(nodes, options.discard)])
        if not found and (file := options.saved_in or options.save_to):
            yield from of_copy(nodes, options.discard, file, is_saved=bool(options.saved_in))
    if options.grow:
        yield from may_grow(nodes, options.grow, options.peers)


def of_options(options: argparse.Namespace, *, is_last: bool) -> Iterator[str]:
    """Yield why it is not safe. Some steps are for a machine on which no cluster runs."""
    nodes = Members(ask, options.peers[0] if options.reboot or options.replace else "")
    if options.mask:
        yield from may_mask(nodes)
    elif options.reboot:
        yield from may_reboot(nodes)
    elif options.confirm:
        yield from may_confirm(nodes, options.confirm)
    elif options.replace:
        yield from of_new_machine(nodes, options.replace[0])
        yield from of_new_volumes(nodes, options.replace[1], options.peers)
        yield from of_new_daemons(nodes)
        yield from of_own_files(nodes, options.peers)
    elif options.bring_back and not options.without:
        yield from of_step(nodes, options)
    else:
        is_busy = is_ill = False
        returning = options.step[1] if options.step and options.step[0] == "back" else ""
        absent, leaving = options.without or returning, options.take_out or ""
        for reason in health(nodes, absent, options.discard or "", leaving, is_last=is_last):
            is_busy, is_ill = is_busy or reason.startswith(BUSY), True
            yield reason
        if not is_busy and (is_last or not is_ill):
            yield from of_step(nodes, options)


def reasons(options: argparse.Namespace, *, is_last: bool) -> list[str]:
    """Return why it is not safe. A missing answer is a reason."""
    found: dict[str, None] = {}
    try:
        for reason in of_options(options, is_last=is_last):
            found[reason] = None
    except Unanswered as error:
        found[str(error)] = None
    return [*found]


def print_json(step: list[str]) -> int:
    """Print the forecast alone, and return the exit status."""
    try:
        answer = forecast(ask, *step)
    except Unanswered as error:
        print(json.dumps({"unknown": str(error)}))
        return 1
    print(json.dumps({**answer._asdict(), "harms": [harm._asdict() for harm in answer.harms]}))
    return int(bool(answer.harms))


def read_options(words: list[str] | None = None) -> argparse.Namespace:
    """Return the options, or end with 2."""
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
    if any("" in (v if isinstance(v, list) else [v]) for v in vars(options).values()):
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
    """Check, and repeat that for the time of --wait."""
    options = read_options()
    if options.json:
        sys.exit(print_json(options.step))
    end_s, told = time.monotonic() + options.wait, ""
    while True:
        is_last = time.monotonic() >= end_s
        found = reasons(options, is_last=is_last)
        why, is_busy = "; ".join(found), all(reason.startswith(BUSY) for reason in found)
        if not why:
            print("safe")
            return
        is_hopeless = options.without and GIVEN_UP in why and BUSY not in why
        if is_hopeless or (is_last and not (is_busy and time.monotonic() < end_s + DEADLINE_S)):
            sys.exit(f"not safe: {why}")
        if why != told:
            print(f"waiting: {(told := why)}", flush=True)
        time.sleep(PAUSE_S)
