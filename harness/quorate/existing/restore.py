"""How a cluster differs from what a run found, and the commands that restore it.

The lines are a script for Quorate's machine: what differs is a comment.
"""

import os
import re
import shlex
from collections import Counter
from collections.abc import Collection, Iterator
from contextlib import suppress
from datetime import timedelta
from functools import partial
from pathlib import Path

from quorate.cluster import node_state
from quorate.errors import Unsupported
from quorate.existing.diagnosis import why_alone
from quorate.existing.faults import Allowable
from quorate.existing.presence import Present, best_view
from quorate.existing.rejoin import strays
from quorate.existing.restore_script import AS_FOUND, NOT_AS_FOUND, last_word, sums, would_run
from quorate.existing.target import ExistingCluster
from quorate.existing.ties import tied_to
from quorate.files import write_text
from quorate.plan.mistakes import first_of
from quorate.record.status import Pacemaker
from quorate.services import probes
from quorate.site.read.cib import INFINITY, Resource
from quorate.site.site import Site
from quorate.target.shell import ShellError
from quorate.waiting import observations

FILE = "restore.sh"
WAIT = "crm_resource --wait --timeout=10min"
MOVES_IF = "if the scheduler then finds that it would run there: move it back"
"""Stands for the long command that does it."""
LAST_PROBES = timedelta(seconds=3)


class Restore:
    """Remembers the cluster as it is before its first fault."""

    def __init__(self, target: ExistingCluster, folder: Path) -> None:
        self._target, self.file = target, folder / FILE
        self.command = f"sh {shlex.quote(str(self.file))}"
        self._found, self._nodes = target.before, [*target.before]
        self._configuration = self._read_configuration(self._found)
        self._sums = sums(target)

    def prepare(self, fault: Allowable) -> None:
        """Write what brings the cluster back from any moment of a fault. Each can fence a node."""
        self._write(
            [
                f"# Run this if Quorate was killed during the {fault.name}. It is safe to repeat.",
                *self._revert(fault, self._nodes),
                *self._power_on(self._nodes, self._nodes),
                *self._start(self._nodes, silent=self._nodes),
            ]
        )

    def report(self, unreverted: Allowable | None) -> list[str]:
        """Ask the cluster. Return what differs with its commands, and keep that in the file."""
        present = self._target.look()
        view, answering = best_view(present), [*present] or self._nodes
        silent = self._silent()
        broken = [
            *(self._revert(unreverted, answering) if unreverted else ()),
            *self._of_nodes(present),
            *self._of_configuration(present),
            *(f"# Failed: {failure}" for failure in view.failures),
            *self._of_clones(present),
        ]
        before, now = map(self._target.places, (best_view(self._found), view))
        away = {name: node for name, node in before.items() if view.dc and now.get(name) != node}
        lines = [
            *broken,
            *(f"# {name} {_place(now.get(name))}; it ran on {away[name]}." for name in away),
            *self._put_back(away, view, answering),
        ]
        if not (lines or silent):
            self.file.unlink(missing_ok=True)
            return [f"{AS_FOUND}."]
        self._write([*(f"# {one}." for one in silent), *lines])
        head, way = f"{AS_FOUND}, but for where services run.", "To move them back"
        if silent or broken or away.keys() - now.keys():
            head = f"{NOT_AS_FOUND}{f': {first_of(silent)}' if silent else ''}."
            way = "To restore it"
        if not all(line.startswith("#") for line in lines):
            head += f" {way}, type `{self.command}`."
        shown = (MOVES_IF if line.startswith("if ") else line for line in lines)
        return [head, *(f"  {line}" for line in shown)]

    def _silent(self) -> list[str]:
        """Each service has answered before the first fault. One lost probe does not count."""
        silent: list[str] = []
        ask = partial(probes.silent, self._target.inventory.services)
        for silent in observations(ask, within=LAST_PROBES, every=LAST_PROBES / 3):
            if not silent:
                break
        return silent

    def _of_clones(self, present: Present) -> Iterator[str]:
        """Yield each clone that has fewer copies, though all nodes are members."""
        before, now = best_view(self._found), best_view(present)
        if all(now.members.get(name) == member for name, member in before.members.items()):
            for name, count in (_copies(before) - _copies(now)).items():
                if (known := self._target.site.cib.resources.get(name)) and known.is_clone:
                    yield f"# {name} runs on {count} node{'s' * (count > 1)} fewer."

    def _of_nodes(self, present: Present) -> Iterator[str]:
        silent = [name for name in self._nodes if name not in present]
        yield from (f"# {name} does not answer." for name in silent)
        yield from self._power_on(silent, present)
        members, stopped = best_view(present).members, []
        alone = strays(self._target, present)
        for name, now in present.items():
            if name in alone:
                yield from self._of_stray(name)
            elif units := [unit for unit in self._found[name].units if unit not in now.units]:
                stopped.append(name)
                yield f"# {name} does not run {', '.join(units)}."
            elif not (name in members and members[name].well):
                yield f"# {name} is no member; see `journalctl -b -u corosync -u pacemaker` there."
        yield from self._start([*silent, *stopped], silent=silent)
        if not (silent or stopped):
            yield from (f"# {line}." for line in self._target.unhealed())

    def _of_stray(self, name: str) -> Iterator[str]:
        cause, fix = why_alone(self._target, name)
        yield f"# {name} is no member: {cause}. Fix that first. {fix}"
        yield self._target.shell.typed(name, "systemctl stop pacemaker corosync")
        yield from self._start([name], silent=[])

    def _of_configuration(self, present: Present) -> Iterator[str]:
        before, now = self._configuration, self._read_configuration(present)
        if not (before and now):
            yield "# The CIB could not be compared."
        elif differing := sorted({name for name, _ in before.items() ^ now.items()}):
            yield f"# These ids of the CIB differ: {', '.join(differing)}."

    def _read_configuration(self, present: Present) -> dict[str, str]:
        for name in (name for name, node in present.items() if node.view.dc):
            with suppress(ShellError, node_state.Unreadable):  # another node may tell
                cib = self._target.shell.check(
                    self._target.topology.nodes[name], "cibadmin --query"
                )
                return node_state.parse_configuration(cib)
        return {}

    def _put_back(self, away: dict[str, str], view: Pacemaker, nodes: list[str]) -> Iterator[str]:
        """The move comes first. After a cleanup alone, Pacemaker may try the bad node again."""
        typed, now = (
            partial(self._target.shell.typed, view.dc or nodes[0]),
            self._target.places(view),
        )
        failed = {name: self._failed_at(name, away[name], view) for name in away if name in now}
        sound = {name: node for name, node in away.items() if not failed.get(name)}
        moves, clears = self._moves(sound, now)
        # Only a clone can show on that node that it works again, while the service goes on.
        held = [name for name, own in failed.items() if not all(one.is_clone for one in own)]
        cleanups = ["crm_resource --cleanup"] * bool(view.failures and not held)
        yield from map(typed, [*moves, *cleanups, *[WAIT] * bool(sound), *clears])
        for name, own in ((name, own) for name, own in failed.items() if own):
            yield f"# {own[0].id} has failed on {away[name]}. {name} stays until you fix that."
            if name in held:
                yield "# Then type `crm_resource --cleanup` on a node, and move it back."
                continue
            moves, clears = self._moves({name: away[name]}, now)
            yield typed(WAIT)
            steps = "; ".join(map(typed, (*moves, WAIT, *clears)))
            yield f"if {typed(would_run(name, away[name], moves))}; then {steps}; fi"

    def _failed_at(self, name: str, node: str, view: Pacemaker) -> list[Resource]:
        """Return the parts of a service whose start has failed on a node."""
        barred = {one.resource.partition(":")[0] for one in view.barred if one.node == node}
        starts = (
            re.match(rf"([^\s:]+)\S*_start_0 on {re.escape(node)}:", f) for f in view.failures
        )
        barred |= {found[1] for found in starts if found}
        return [part for part in _parts(self._target.site, name) if part.id in barred]

    def _moves(self, away: dict[str, str], now: dict[str, str]) -> tuple[list[str], list[str]]:
        """Return the commands that move some resources, and those that clear their constraints."""
        site, steps = self._target.site, [("--move", name, node) for name, node in away.items()]
        # A move is no stronger than an infinite stickiness.
        steps += (
            ("--ban", name, now[name]) for name in away if name in now and _sticks(site, name)
        )
        options = {shlex.join(["--resource", name, "--node", on]): how for how, name, on in steps}
        moves = [f"crm_resource {how} {words}" for words, how in options.items()]
        return moves, [f"crm_resource --clear {words}" for words in options]

    def _revert(self, fault: Allowable, nodes: list[str]) -> Iterator[str]:
        if fault.LEAVES:
            node, _, _, revert = fault.commands(self._target)
            places = nodes if fault.IN_CIB else [node.name]
            yield f"# Remove {fault.LEAVES}."
            yield " || ".join(self._target.shell.typed(name, revert) for name in places)

    def _power_on(self, names: list[str], answering: Collection[str]) -> Iterator[str]:
        power = self._target.power
        for name in names:
            yield f"# If {name} stays off, switch it on at its button, or at {power.located(name)}."
            with suppress(Unsupported):  # then only that way is left
                operator = power.operator(name, answering).name
                yield self._target.shell.typed(operator, power.command(name, "on"))

    def _start(self, names: list[str], *, silent: list[str]) -> Iterator[str]:
        shell = self._target.shell
        if silent:
            yield "# Wait for each boot. A node that starts alone may fence the others."
        yield from (f"until {shell.typed(name, 'true')}; do sleep 5; done" for name in silent)
        yield from (shell.typed(name, self._found[name].start) for name in names)

    def _write(self, lines: list[str]) -> None:
        whole = *lines, *last_word(self._target, self._nodes, self._sums)
        write_text(self.file, "".join(f"{line}\n" for line in whole))
        with self.file.open() as written:
            os.fsync(written.fileno())


def in_words(report: list[str]) -> str:
    """Return a report without its commands."""
    differences = (line.removeprefix("  # ") for line in report if line.startswith("  # "))
    return " ".join([report[0], *differences])


def _parts(site: Site, name: str) -> list[Resource]:
    tied = (part for each in site.cib.members(name) for part in tied_to(site, each.id))
    return [*dict.fromkeys(tied)]


def _sticks(site: Site, name: str) -> bool:
    return any(part.meta["resource-stickiness"].number >= INFINITY for part in _parts(site, name))


def _copies(view: Pacemaker) -> Counter[str]:
    return Counter(each.name.partition(":")[0] for each in view.resources if each.nodes)


def _place(node: str | None) -> str:
    return f"runs on {node}" if node else "is down"
