"""The rules of I7 and I8: the state of the cluster at the end."""

from quorate.record.finding import Finding
from quorate.record.rules.rule import DELIBERATE, TIMING, By, both, placed, rule, says

STATE = TIMING | By.FAULT_LEFT
SETTING = DELIBERATE | By.FAULT_LEFT
Roles = dict[str, int] | None
"""How many instances have each role; None if there is no such resource."""

no_dc = rule("I7.no_dc", STATE)(says("no node is DC"))
no_quorum = rule("I7.no_quorum", STATE)(says("{subject} has no quorum"))
fencing = rule("I7.fencing", STATE)(says("a fencing of {subject} is pending"))
stopped = rule("I7.stopped", DELIBERATE)(says("{subject} was stopped throughout the test"))
copies = rule("I7.copies", By.FAULT_LEFT)(
    says("{subject}: its disk's copies differ at byte {value:.0f}")
)
constraint = rule("I8.constraint", SETTING)(says("left behind: {subject}"))
failure = rule("I8.failure", STATE)(constraint.write)
failed_setup = rule("I8.failure.setup", SETTING)(constraint.write)


@rule("I7.copies.missed", By.FAULT_LEFT)
def one_sided(f: Finding, *, pages: int, old: str) -> str:
    """Word the finding that `pages` of a disk have changed in one replica, but not on `old`."""
    return (
        f"{f.subject}: {4 * pages} KiB of its disk have changed in only one replica; "
        f"at byte {f.value:.0f}, {old} has the old data"
    )


@rule("I7.copies.not_resynced", By.FAULT_LEFT)
def not_resynced(f: Finding, *, node: str) -> str:
    """Word the finding that a disk's copies differ, and `node` got no resync after its absence."""
    return (
        f"{f.subject}: its disk's copies differ; it wrote while {node} had no peer, "
        "and no resync has copied anything"
    )


@rule("I7.changed", By.CAUSE | By.FAULT_LEFT)
def changed(f: Finding, *, how: str, nodes: list[str]) -> str:
    """Word the finding that a part of the configuration on `nodes` is not as at the beginning."""
    verb = how if how == "changed" else f"is {how}"
    return f"configuration of {', '.join(nodes)}: {f.subject} {verb}"


@rule("I7.unequal", By.CAUSE | By.FAULT_LEFT)
def unequal(f: Finding, *, nodes: list[str]) -> str:
    """Word the finding that a part of the configuration differs between `nodes`."""
    return f"configuration: {f.subject} is not the same on {', '.join(nodes)}"


@rule("I7.state", STATE)
def in_state(f: Finding, *, state: str, nodes: list[str]) -> str:
    """Word the finding that a node or a resource is in the bad `state` at the end."""
    return f"{placed(f.subject, nodes)} is {state}"


setting = rule("I7.setting", SETTING)(in_state.write)


@rule("I7.roles", STATE)
def roles(f: Finding, *, was: Roles, is_: Roles) -> str:
    """Word the finding that a resource ends with the roles `is_`, and began with `was`."""
    if was is None or is_ is None:
        return f"resource {f.subject} is {'new' if was is None else 'gone'}"
    return f"{f.subject} is {_roles_in_words(is_)}, it was {_roles_in_words(was)}"


def _roles_in_words(instances: dict[str, int]) -> str:
    """Return the number of `instances` in each role, as `1 Promoted and 1 Unpromoted`."""
    return both([f"{count} {role}" for role, count in sorted(instances.items())]) or "Stopped"


@rule("I7.link", STATE)
def link_down(f: Finding, *, host: str, link: str) -> str:
    """Word the finding that Corosync's `link` to `host` is down at the end."""
    return f"link {link} of Corosync from {f.subject} to host {host} is down"


@rule("I7.no_replica", STATE)
def no_replica(f: Finding, *, node: str) -> str:
    """Word the finding that `node` has no replica of a guest at the end."""
    return f"{node} has no replica of {f.subject}"


@rule("I7.replica", STATE)
def replica(f: Finding, *, node: str, states: str) -> str:
    """Word the finding that the replica on `node` is in the bad `states` at the end."""
    return f"the replica of {f.subject} on {node} is {states}"


@rule("I8.trace", SETTING)
def trace(f: Finding, *, node: str) -> str:
    """Word the finding that the test has left something behind on `node`."""
    return f"left behind on {node}: {f.subject}"


fail_count = rule("I8.fail_count", STATE)(trace.write)
