"""A fault: a frozen value that can be injected, proved and lifted."""

from collections.abc import Iterable
from datetime import timedelta
from string import Template
from typing import Any, ClassVar, Protocol

from pydantic import JsonValue, TypeAdapter
from pydantic.dataclasses import dataclass

from quorate.cluster.asking import some_member
from quorate.errors import one_line
from quorate.faults.impact import Impact
from quorate.plan.features import require_features
from quorate.plan.plan import Plan
from quorate.plan.references import Guest, Node
from quorate.plan.topology import Topology
from quorate.record.events import ExpectedError
from quorate.record.events.effects import Effects
from quorate.record.expected_lines import Alarm
from quorate.target.shell import DEFAULT_DEADLINE, Unreachable
from quorate.target.target import Needs, Target, running_plan
from quorate.waiting import wait_until

EXPIRY = timedelta(minutes=30)
"""Time after which a fault is lifted even without the harness. It is longer than any test."""
RETURN = timedelta(minutes=10)
"""Time for a node to return. A node that was fenced must boot first."""
BOOT_MARK = "/run/quorate.boot"
"""A file that a fault creates. It exists until the node boots anew."""
BOOTED = f"! test -e {BOOT_MARK}"


class Fault(Protocol):
    """A frozen pydantic dataclass whose fields name parts of the plan (`quorate.plan.references`).

    A fault may hit one node, the link between two nodes, or all nodes.
    """

    @property
    def name(self) -> str:
        """Name on the record and in reports. Two different faults have different names."""

    @property
    def needs(self) -> Needs:
        """What the fault needs of a target besides a shell."""

    @property
    def victims(self) -> tuple[Node, ...]:
        """The nodes that the fault hits."""

    @property
    def may_be_fenced(self) -> tuple[Node, ...]:
        """The nodes that may lose power because of it, each once."""

    @property
    def disturbs_guests(self) -> bool:
        """Whether guests on the victims may stop or move because of it."""

    @property
    def ends_with_boot(self) -> bool:
        """Whether nothing of the fault is left on a victim that has booted anew."""

    @property
    def blinds(self) -> bool:
        """Whether nothing can be observed inside its victims until they boot anew."""

    def expects(self, plan: Plan) -> Iterable[ExpectedError]:
        """Return the error lines that follow from the fault, from its injection on."""

    def effects(self, plan: Plan) -> Effects:
        """Return what the fault can cause. The judge excuses nothing else."""

    def inject(self, target: Target) -> None:
        """Inject the fault."""

    def bites(self, target: Target) -> bool:
        """Return whether the fault has its effect, by other means than `inject` used."""

    def gone(self, target: Target) -> bool:
        """Return whether nothing of the fault is left. This is more than that it does not bite."""

    def lift(self, target: Target) -> None:
        """Undo the fault. Must be safe to repeat, and after an incomplete `inject`."""


class ShellFault:
    """A fault that is four shell commands on one node, by default on any member but a victim.

    A subclass has their templates, and states what else is different for it (see `Fault`). In a
    template, `$word` is the field of that name or one of `words`. The shell gets any other dollar.
    """

    NAME = ""
    INJECT = ""
    BITES = ""
    GONE = ""
    LIFT = ""
    IMPACT: ClassVar[Impact | None] = None
    """What must follow it. None if only a test can say that."""

    needs = Needs()
    features: ClassVar[tuple[str, ...]] = ()
    """What it needs of the cluster, see `plan/features.py`."""
    disturbs_guests = True
    ends_with_boot = True
    blinds = False
    fencing_allowed = False
    """Whether the victims may be fenced because of the fault."""
    bites_in_silence = False
    """Whether the fault bites on a node that does not answer."""
    deadline = DEFAULT_DEADLINE
    """Longest time for `INJECT`."""

    @property
    def name(self) -> str:
        """`NAME` with the fault's fields filled in."""
        return Template(self.NAME).safe_substitute(vars(self))

    @property
    def victims(self) -> tuple[Node, ...]:
        """The nodes that the fault hits; by default none."""
        return ()

    @property
    def may_be_fenced(self) -> tuple[Node, ...]:
        """The victims if `fencing_allowed`, or else no node."""
        return self.victims if self.fencing_allowed else ()

    def expects(self, plan: Plan) -> Iterable[ExpectedError]:
        """Return the error lines that follow from the fault; by default none."""
        return ()

    def effects(self, plan: Plan) -> Effects:
        """Return that Corosync may drop the victims, unless the fault is harmless to them."""
        severe = self.disturbs_guests or self.fencing_allowed
        return Effects(leave=tuple(node.name for node in self.victims if severe))

    def impact(self, topology: Topology) -> Impact | None:
        """Return `IMPACT`. Override this where it depends on the fields or on the cluster."""
        return self.IMPACT

    def check_fit(self, plan: Plan) -> None:
        """Raise Unsupported if the cluster lacks a feature, or what one of the words names."""
        require_features(plan.topology, self.features, self.name)
        self.words(plan)

    def place(self, plan: Plan) -> Node | None:
        """Return the node on which the commands run; None for `elsewhere`."""
        return None

    def elsewhere(self, target: Target) -> Node:
        """Return a member that answers, and if possible is no victim."""
        return some_member(target, [node.name for node in self.victims])

    def words(self, plan: Plan) -> dict[str, Any]:
        """Return the words of the templates: the fields by name."""
        return vars(self)

    def inject(self, target: Target) -> None:
        """Run the command `INJECT` on `target`."""
        target.shell.check(*self._node_and_command(target, self.INJECT), deadline=self.deadline)

    def bites(self, target: Target) -> bool:
        """Return whether the command `BITES` succeeds on `target`."""
        return succeeds(
            target, *self._node_and_command(target, self.BITES), silent=self.bites_in_silence
        )

    def gone(self, target: Target) -> bool:
        """Return whether the command `GONE` succeeds on `target`."""
        return succeeds(target, *self._node_and_command(target, self.GONE))

    def lift(self, target: Target) -> None:
        """Run the command `LIFT` on `target`, as soon as the node can be reached."""
        run_when_reachable(
            target, *self._node_and_command(target, self.LIFT), f"{self.name} is reverted"
        )

    def last_answer(self, target: Target) -> str:
        """Run the command `GONE`, and return its answer as a phrase for an error message."""
        if not self.GONE:
            return ""
        node, command = self._node_and_command(target, self.GONE)
        try:
            answer = target.shell.run(node, command)
        except Unreachable:
            return f"{node} does not answer"
        last_line = (answer.stderr.strip() or answer.stdout.strip()).rpartition("\n")[2]
        return (
            f"{node} answers: {last_line}"
            if last_line
            else f"on {node}, `{one_line(command)}` fails"
        )

    def _node_and_command(self, target: Target, template: str) -> tuple[Node, str]:
        """Return the node on which `template` runs, and the command with its words filled in."""
        plan = running_plan(target)
        command = Template(template).safe_substitute(self.words(plan))
        return self.place(plan) or self.elsewhere(target), command


@dataclass(frozen=True)
class NodeFault(ShellFault):
    """A fault of one node, on which its commands run."""

    node: Node

    @property
    def victims(self) -> tuple[Node, ...]:
        """The fault's one node."""
        return (self.node,)

    def place(self, plan: Plan) -> Node | None:
        """Return the fault's node, on which the commands run."""
        return self.node

    def logs(self, pattern: str, why: str, *alarms: Alarm) -> ExpectedError:
        """Return the expectation that this node logs lines with `pattern`, `alarms` among them."""
        here = (self.node.name,)
        return ExpectedError(pattern=pattern, why=why, machines=here, alarms=alarms or None)


def effects_of_moving(guest: Guest, plan: Plan) -> Effects:
    """Return the effects of a fault that moves `guest`. Others on its volume move with it."""
    shared = guest.volume and len(plan.topology.guests_on(guest.disk)) > 1
    return Effects(guest=None if shared else guest.name)


def succeeds(
    target: Target,
    node: Node,
    command: str,
    *,
    silent: bool = False,
    deadline: timedelta = DEFAULT_DEADLINE,
) -> bool:
    """Return whether a command succeeds on the node, or `silent` if the node does not answer."""
    try:
        return target.shell.run(node, command, deadline=deadline).ok
    except Unreachable:
        return silent


def run_when_reachable(
    target: Target, node: Node, command: str, purpose: str, *, within: timedelta = RETURN
) -> None:
    """Run a command until it succeeds on the node.

    Raises:
        Timeout: it did not succeed in time. The message has the purpose.
    """
    wait_until(purpose, lambda: succeeds(target, node, command), within=within)


def as_json(value: object) -> dict[str, JsonValue]:
    """Convert a fault or a trigger to JSON for expiry and record: its fields by name."""
    form: dict[str, JsonValue] = TypeAdapter(type(value)).dump_python(value, mode="json")
    return form
