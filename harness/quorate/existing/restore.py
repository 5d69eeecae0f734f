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
from quorate.existing.restore_script import (
    AS_FOUND,
    NOT_AS_FOUND,
    final_comparison,
    placement_test,
    state_checksums,
)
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
        self._as_found, self._nodes = target.before, [*target.before]
        self._configuration = self._read_configuration(self._as_found)
        self._sums = state_checksums(target)

    def prepare(self, fault: Allowable) -> None:
        """Write a `restore.sh` that brings the cluster back from any moment of `fault`.

        Each fault can end in a fencing, so the script also switches the nodes on.
        """
        self._write_script(
            [
                f"# Run this if Quorate was killed during the {fault.name}. It is safe to repeat.",
                *self._revert_lines(fault, self._nodes),
                *self._power_on_lines(self._nodes, self._nodes),
                *self._start_lines(self._nodes, silent=self._nodes),
            ]
        )

    def report(self, unreverted: Allowable | None) -> list[str]:
        """Return how the cluster differs from what was found, and write `restore.sh` for that.

        `unreverted` is a fault that may still be in place. Without a difference, the script is
        removed.
        """
        present = self._target.look()
        view, answering = best_view(present), [*present] or self._nodes
        silent = self._silent_services()
        broken = [
            *(self._revert_lines(unreverted, answering) if unreverted else ()),
            *self._node_lines(present),
            *self._cib_differences(present),
            *(f"# Failed: {failure}" for failure in view.failures),
            *self._missing_clone_copies(present),
        ]
        before, now = map(self._target.places, (best_view(self._as_found), view))
        away = {name: node for name, node in before.items() if view.dc and now.get(name) != node}
        lines = [
            *broken,
            *(
                f"# {name} {_describe_place(now.get(name))}; it ran on {away[name]}."
                for name in away
            ),
            *self._move_back_lines(away, view, answering),
        ]
        if not (lines or silent):
            self.file.unlink(missing_ok=True)
            return [f"{AS_FOUND}."]
        self._write_script([*(f"# {problem}." for problem in silent), *lines])
        head, way = f"{AS_FOUND}, but for where services run.", "To move them back"
        if silent or broken or away.keys() - now.keys():
            head = f"{NOT_AS_FOUND}: {first_of(silent)}." if silent else f"{NOT_AS_FOUND}."
            way = "To restore it"
        if not all(line.startswith("#") for line in lines):
            head += f" {way}, type `{self.command}`."
        shown = (MOVES_IF if line.startswith("if ") else line for line in lines)
        return [head, *(f"  {line}" for line in shown)]

    def _silent_services(self) -> list[str]:
        """Return a sentence for each service that fails several probes in a row.

        Each service has answered before the first fault. One lost probe does not count.
        """
        silent: list[str] = []
        ask = partial(probes.silent, self._target.inventory.services)
        for silent in observations(ask, within=LAST_PROBES, every=LAST_PROBES / 3):
            if not silent:
                break
        return silent

    def _missing_clone_copies(self, present: Present) -> Iterator[str]:
        """Yield each clone that has fewer copies, though all nodes are members."""
        before, now = best_view(self._as_found), best_view(present)
        if all(now.members.get(name) == member for name, member in before.members.items()):
            for name, count in (_count_running_copies(before) - _count_running_copies(now)).items():
                if (known := self._target.site.cib.resources.get(name)) and known.is_clone:
                    noun = "nodes" if count > 1 else "node"
                    yield f"# {name} runs on {count} {noun} fewer."

    def _node_lines(self, present: Present) -> Iterator[str]:
        """Yield a comment for each node that is not back, and the commands that bring it back."""
        silent = [name for name in self._nodes if name not in present]
        yield from (f"# {name} does not answer." for name in silent)
        yield from self._power_on_lines(silent, present)
        members, stopped = best_view(present).members, []
        alone = strays(self._target, present)
        for name, now in present.items():
            if name in alone:
                yield from self._stray_node_lines(name)
            elif units := [unit for unit in self._as_found[name].units if unit not in now.units]:
                stopped.append(name)
                yield f"# {name} does not run {', '.join(units)}."
            elif not (name in members and members[name].well):
                yield f"# {name} is no member; see `journalctl -b -u corosync -u pacemaker` there."
        yield from self._start_lines([*silent, *stopped], silent=silent)
        if not (silent or stopped):
            yield from (f"# {line}." for line in self._target.unhealed())

    def _stray_node_lines(self, name: str) -> Iterator[str]:
        """Yield why Corosync on node `name` is alone, and the commands that restart it."""
        cause, fix = why_alone(self._target, name)
        yield f"# {name} is no member: {cause}. Fix that first. {fix}"
        yield self._target.shell.typed(name, "systemctl stop pacemaker corosync")
        yield from self._start_lines([name], silent=[])

    def _cib_differences(self, present: Present) -> Iterator[str]:
        """Yield a comment if the CIB's configuration has changed, or cannot be compared."""
        before, now = self._configuration, self._read_configuration(present)
        if not (before and now):
            yield "# The CIB could not be compared."
        elif differing := sorted({name for name, _ in before.items() ^ now.items()}):
            yield f"# These ids of the CIB differ: {', '.join(differing)}."

    def _read_configuration(self, present: Present) -> dict[str, str]:
        """Return the CIB's configuration by id, from any node that knows a DC; or else {}."""
        for name, node in present.items():
            if not node.view.dc:
                continue
            with suppress(ShellError, node_state.Unreadable):  # another node may tell
                cib = self._target.shell.check(
                    self._target.topology.nodes[name], "cibadmin --query"
                )
                return node_state.parse_configuration(cib)
        return {}

    def _move_back_lines(
        self, away: dict[str, str], view: Pacemaker, nodes: list[str]
    ) -> Iterator[str]:
        """Yield the script's lines that move each service in `away` back to its old node.

        The move comes first. After a cleanup alone, Pacemaker may try the bad node again.
        """
        typed = partial(self._target.shell.typed, view.dc or nodes[0])
        now = self._target.places(view)
        failed = {
            name: self._parts_failed_on(name, away[name], view) for name in away if name in now
        }
        sound = {name: node for name, node in away.items() if not failed.get(name)}
        moves, clears = self._move_commands(sound, now)
        # Only a clone can show on that node that it works again, while the service goes on.
        held = [name for name, parts in failed.items() if not all(part.is_clone for part in parts)]
        yield from map(typed, moves)
        if view.failures and not held:
            yield typed("crm_resource --cleanup")
        if sound:
            yield typed(WAIT)
        yield from map(typed, clears)
        for name, parts in failed.items():
            if not parts:
                continue
            yield f"# {parts[0].id} has failed on {away[name]}. {name} stays until you fix that."
            if name in held:
                yield "# Then type `crm_resource --cleanup` on a node, and move it back."
                continue
            moves, clears = self._move_commands({name: away[name]}, now)
            yield typed(WAIT)
            steps = "; ".join(map(typed, (*moves, WAIT, *clears)))
            yield f"if {typed(placement_test(name, away[name], moves))}; then {steps}; fi"

    def _parts_failed_on(self, name: str, node: str, view: Pacemaker) -> list[Resource]:
        """Return the parts of a service whose start has failed on a node."""
        barred = {bar.resource.partition(":")[0] for bar in view.barred if bar.node == node}
        for failure in view.failures:
            if failed_start := re.match(rf"([^\s:]+)\S*_start_0 on {re.escape(node)}:", failure):
                barred.add(failed_start[1])
        return [part for part in _service_parts(self._target.site, name) if part.id in barred]

    def _move_commands(
        self, away: dict[str, str], now: dict[str, str]
    ) -> tuple[list[str], list[str]]:
        """Return the commands that move each service to its node in `away`, and the clean-up."""
        site = self._target.site
        steps = [("--move", name, node) for name, node in away.items()]
        # A move is no stronger than an infinite stickiness.
        sticky = [name for name in away if name in now and _is_infinitely_sticky(site, name)]
        steps += [("--ban", name, now[name]) for name in sticky]
        actions = {}
        for action, name, node in steps:
            actions[shlex.join(["--resource", name, "--node", node])] = action
        moves = [f"crm_resource {action} {options}" for options, action in actions.items()]
        clears = [f"crm_resource --clear {options}" for options in actions]
        return moves, clears

    def _revert_lines(self, fault: Allowable, nodes: list[str]) -> Iterator[str]:
        """Yield the script's lines that remove what `fault` leaves, by any of `nodes` that can."""
        if fault.LEAVES:
            node, _, _, revert = fault.commands(self._target)
            places = nodes if fault.IN_CIB else [node.name]
            yield f"# Remove {fault.LEAVES}."
            yield " || ".join(self._target.shell.typed(name, revert) for name in places)

    def _power_on_lines(self, names: list[str], answering: Collection[str]) -> Iterator[str]:
        """Yield the script's lines that switch on the nodes `names`, from an `answering` node."""
        power = self._target.power
        for name in names:
            yield f"# If {name} stays off, switch it on at its button, or at {power.located(name)}."
            with suppress(Unsupported):  # then only that way is left
                operator = power.operator(name, answering).name
                yield self._target.shell.typed(operator, power.command(name, "on"))

    def _start_lines(self, names: list[str], *, silent: list[str]) -> Iterator[str]:
        """Yield the script's lines that wait for the `silent` nodes, and start units on `names`."""
        shell = self._target.shell
        if silent:
            yield "# Wait for each boot. A node that starts alone may fence the others."
        yield from (f"until {shell.typed(name, 'true')}; do sleep 5; done" for name in silent)
        yield from (shell.typed(name, self._as_found[name].start) for name in names)

    def _write_script(self, lines: list[str]) -> None:
        """Write `lines` and the final comparison to `restore.sh`, and flush it to the disk."""
        script = *lines, *final_comparison(self._target, self._nodes, self._sums)
        write_text(self.file, "".join(f"{line}\n" for line in script))
        with self.file.open() as written:
            os.fsync(written.fileno())


def in_words(report: list[str]) -> str:
    """Return the lines of `Restore.report` as one text, without the commands."""
    differences = (line.removeprefix("  # ") for line in report if line.startswith("  # "))
    return " ".join([report[0], *differences])


def _service_parts(site: Site, name: str) -> list[Resource]:
    """Return the members of the group or resource `name`, and all that is tied to them."""
    tied = (part for member in site.cib.members(name) for part in tied_to(site, member.id))
    return [*dict.fromkeys(tied)]


def _is_infinitely_sticky(site: Site, name: str) -> bool:
    """Return whether any part of the service `name` has an infinite stickiness."""
    return any(
        part.meta["resource-stickiness"].number >= INFINITY for part in _service_parts(site, name)
    )


def _count_running_copies(view: Pacemaker) -> Counter[str]:
    """Return how many instances of each resource run in `view`."""
    return Counter(resource.name.partition(":")[0] for resource in view.resources if resource.nodes)


def _describe_place(node: str | None) -> str:
    """Return "runs on NODE", or "is down" without a node."""
    return f"runs on {node}" if node else "is down"
