"""Progress of a test, actions of the harness, and the objectives of the test."""

from datetime import date
from typing import Literal

from pydantic import AliasChoices, Field, JsonValue

from quorate.errors import Unmet
from quorate.plan.topology import Topology
from quorate.record.events.base import FORMAT, Access, Blame, Event, Part, Step
from quorate.record.events.client import Terms
from quorate.record.events.effects import Effects
from quorate.record.expected_lines import Alarm
from quorate.risks.risk import Risk

Lengthened = Literal["fault", "fencing", "stop", "start", "restart"]
Occasion = Literal["quorum returns", "a stop fails"]


class Watching(Part):
    """The limits of an observer: how long a gap may be, and the rate that it keeps."""

    longest_hole_s: float = Field(gt=0)
    """Longest time without an observation of a part."""
    least_hz: float = Field(default=0.0, ge=0)
    """Lowest rate of requests over any ten seconds; 0 for an observer without a fixed rate."""


class Opened(Event):
    """The first event: the test, the cluster, and the settings that the judge needs."""

    kind: Literal["opened"] = "opened"
    format: Literal[3, 4, 5, 6, 7, 8, 9, 10, 11] = FORMAT
    test: str
    run: str
    """Unique name of this trial. Every write carries it."""
    acceleration: str = Field(
        validation_alias=AliasChoices("profile", "acceleration"), serialization_alias="profile"
    )
    """How the nodes run: `kvm` or `tcg`. Records store it as `profile`."""
    nodes: dict[str, Literal["data", "arbitrator"]]
    guests: tuple[str, ...]
    stores: tuple[str, ...]
    """Each as `guest.kind`, for example `web.redis`."""
    observers: dict[str, Watching]
    token_s: float = Field(gt=0)
    """Corosync's token time-out."""
    quorum_stop_s: float = Field(gt=0)
    """Longest time for which a guest may keep running on a node that lost quorum."""
    calculation_ms: float = Field(default=0.0, ge=0)
    """As in `NodeLoad`, on the machine on which the objectives were measured; 0 if a slower machine
    excuses nothing."""
    restored: bool = True
    """Whether the test began from a checkpoint. If not, the stores hold writes of earlier tests."""
    services: dict[str, Terms] = Field(default_factory=dict)
    """The stores that have a reader of their own, as `office.dns`, with their terms."""
    clock_rate: float | None = Field(default=None, gt=0)
    """The working rate of the lab's clock. Records up to version 0.2.0 do not state it."""
    adaptive_clock: bool = False
    """Whether that clock followed the lab's work. `HostLoad` then has its rate. Since format 9."""
    fail_on_new_lines: bool = True
    """Whether each new error line fails the test, as it did in all records up to version 0.2.0."""
    topology: Topology | None = None
    """None in records up to version 0.2.0. Ask `Record.topology`."""
    unoffered: tuple[str, ...] = ()
    """The observers that the target cannot offer. What needs them is not tested."""
    twin: bool = False
    """Whether the cluster is a twin. No verdict depends on it. Stated since format 8."""
    probed_by: dict[str, Literal["port", "ping"]] = Field(default_factory=dict)
    """The guests whose probe asks no server, with what it asks. Since format 10."""
    risks: tuple[Risk, ...] = ()
    """What the cluster's owner had accepted when the test began. Since format 10."""
    day: date | None = None
    """The day of the test, on which `risks` count or have expired."""

    @property
    def data_nodes(self) -> tuple[str, ...]:
        """Names of the nodes that hold replicas."""
        return tuple(node for node, role in self.nodes.items() if role == "data")


class Settled(Event):
    """The cluster is settled and all observers run. From now on a gap counts."""

    kind: Literal["settled"] = "settled"


class ObservationEnds(Event):
    """The harness begins to stop the observers, and then collects what they hold."""

    kind: Literal["observation_ends"] = "observation_ends"


class Kept(Event):
    """The body of the test has passed: the cluster kept what the test's docstring promises."""

    kind: Literal["kept"] = "kept"


class Recovered(Event):
    """The cluster has settled again after the fault was lifted."""

    kind: Literal["recovered"] = "recovered"


class Failure(Event):
    """The test ended early or could not be observed; `blame` says whose failure that is."""

    kind: Literal["failure"] = "failure"
    reason: str
    blame: Blame
    since_s: float | None = None
    """When the test began to wait for what did not happen; None if it did not wait."""
    unmet: Unmet | None = None
    """The condition of a wait, since format 6."""


class Diagnosed(Event):
    """After a failure, the nodes were asked why a service is silent, or a node stays outside."""

    kind: Literal["diagnosed"] = "diagnosed"
    subject: str
    """The guest or the node."""
    node: str
    """Where it fails; empty for a guest that the scheduler keeps from each node that is left."""
    cause: str
    """Empty if the user's own VM runs, and nothing in it shows why it is silent."""
    fix: str = ""


class Closed(Event):
    """The last event: the record is complete."""

    kind: Literal["closed"] = "closed"


class FaultInjecting(Event):
    """The harness is about to inject a fault."""

    kind: Literal["fault_injecting"] = "fault_injecting"
    fault: str
    victims: tuple[str, ...]
    """Nodes that the fault hits."""
    may_be_fenced: tuple[str, ...]
    """Nodes that may lose power because of the fault, each once."""
    disturbs_guests: bool = True
    """Whether guests on the victims may stop or move because of the fault."""
    ends_with_boot: bool = False
    """Whether nothing of the fault is left on a victim that has booted anew."""
    blinds: bool = False
    """Whether nothing can be observed inside its victims until they boot anew."""
    effects: Effects | None = None
    """None for a fault that does not state them. Ask `record.effects.effects_of`."""
    form: dict[str, JsonValue] = Field(default_factory=dict)
    """The fault as JSON, for `quorate.faults.catalogue.read_fault`."""


class FaultStep(Event):
    """A step of an injected fault: proved to bite, lifted, or proved to be gone."""

    kind: Literal["fault_step"] = "fault_step"
    fault: str
    step: Step


class Triggered(Event):
    """A fault was injected at its trigger. `aimed_s` is the moment that the trigger gave."""

    kind: Literal["triggered"] = "triggered"
    fault: str
    trigger: str
    aimed_s: float
    late_s: float
    """From that moment until the injection had ended."""


class ConditionMet(Event):
    """A condition that the test waited for holds."""

    kind: Literal["condition_met"] = "condition_met"
    sentence: str


class ExpectedError(Event):
    """A pattern of log lines that this test, or a fault of it, expects from this moment on."""

    kind: Literal["expected_error"] = "expected_error"
    pattern: str = ""
    """Regular expression, searched in `who: text`. Without one, only the alarms are expected."""
    alarms: tuple[Alarm, ...] | None = None
    """The alarms that may be among the lines; None for any that the pattern finds. A fault's None
    goes on record as all that are not about data."""
    why: str
    machines: tuple[str, ...] | None = None
    """The machines that may log them; None for any."""
    fault: str = ""
    """The fault that causes them. They are errors again when the cluster has got over it."""
    during_faults: bool = False
    """Whether they are expected only from the first fault until 120 s after the last lift."""


class KnownGap(Event):
    """A promise that the stack under test cannot keep in this test."""

    kind: Literal["known_gap"] = "known_gap"
    rule: str = ""
    """The rule of the findings, as `I8.failure` or `I8`."""
    subject: str = ""
    """Regular expression for the whole subject of the findings; empty for any."""
    most: float | None = None
    """Largest value of the findings, if it matters."""
    pattern: str = ""
    """Instead of a rule: a regular expression, searched in the sentence of each finding. Records
    and suites of earlier releases have it."""
    why: str
    """The fact of the stack behind it."""
    remedy: str
    """What a person can do about it."""
    strict: bool = False
    """No verdict depends on it since format 10."""
    evidence: str = ""
    """Regular expression for the journal lines that show its cause, searched in `who: text`."""
    lengthens: Lengthened | None = None
    """The phase that it lengthens. Only that time is taken off (`judge/breaches.py`)."""


class FencingAllowed(Event):
    """A node may lose its power once in this test, though no fault hits it."""

    kind: Literal["fencing_allowed"] = "fencing_allowed"
    node: str
    why: str
    when: Occasion | None = None
    """None for at any time from now on."""


class JudgedInvariants(Event):
    """This test promises only these invariants. The verdict names the others as not tested."""

    kind: Literal["judged_invariants"] = "judged_invariants"
    numbers: tuple[str, ...]


class TopologyChanged(Event):
    """A step has changed the cluster for good. It has the same nodes, guests and volumes."""

    kind: Literal["topology_changed"] = "topology_changed"
    what: str
    topology: Topology
    rewritten: tuple[str, ...] = ()
    """Shell patterns for the ids in the CIB and the files that may differ from the beginning."""


class OutageObjective(Event):
    """Limits for the outages of a guest's reads or writes in this test."""

    kind: Literal["outage_objective"] = "outage_objective"
    name: str
    guest: str
    service: Access
    longest_s: float = Field(gt=0)
    """Limit for the longest outage (RTO)."""
    further: int = Field(ge=0)
    """Limit for the number of other outages."""
    further_s: float = Field(ge=0)
    """Limit for the sum of the other outages."""
    from_now: bool = False
    """Whether it holds only from now until the next such one, and not for the whole test."""
    restart_s: float | None = Field(default=None, ge=0)
    """The part of `longest_s` that only a seen stop and boot of the VM may use. None for a small
    guest, and before format 9."""
    held_s: float = Field(default=0.0, ge=0)
    """The part of `longest_s` for which reads may wait only while the VM's writes are held."""


class LossObjective(Event):
    """Limit for the number of acknowledged writes of a guest that are lost (RPO)."""

    kind: Literal["loss_objective"] = "loss_objective"
    name: str
    guest: str
    most: int = Field(ge=0)


class PhaseObjective(Event):
    """Limit for the length of one phase of a guest's failover."""

    kind: Literal["phase_objective"] = "phase_objective"
    name: str
    guest: str
    ends_with: str
    """Moment that ends the phase: `membership`, `fenced`, `promoted`, `started` or `answer`."""
    longest_s: float = Field(gt=0)


class RedundancyObjective(Event):
    """Limit for the time from the last lift until both replicas of a guest are good again."""

    kind: Literal["redundancy_objective"] = "redundancy_objective"
    name: str
    guest: str
    longest_s: float = Field(gt=0)
    stated: bool = False
    """Whether the user has written this limit. No test speeds the resync up then."""


class ResyncSpedUp(Event):
    """A twin's resync was seen to advance at its lowest rate, and the test has raised that rate."""

    kind: Literal["resync_sped_up"] = "resync_sped_up"
    volume: str
    seen_kib: float
    """What it had copied in a second."""
    left_kib: int


TrialEvent = (
    Opened
    | Settled
    | ObservationEnds
    | Kept
    | Recovered
    | Failure
    | Diagnosed
    | Closed
    | FaultInjecting
    | FaultStep
    | Triggered
    | ConditionMet
    | ExpectedError
    | KnownGap
    | FencingAllowed
    | JudgedInvariants
    | TopologyChanged
    | OutageObjective
    | LossObjective
    | PhaseObjective
    | RedundancyObjective
    | ResyncSpedUp
)
