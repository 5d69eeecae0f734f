"""The question before each fault: who has quorum, what runs where, can a replica diverge?

`quorate-safe` answers it, from the votes, DRBD's connections and the scheduler on a node.
"""

import shlex
from collections.abc import Collection, Iterator
from contextlib import suppress
from datetime import timedelta
from functools import partial

from quorate.errors import Invalid
from quorate.existing.faults import Allowable
from quorate.existing.presence import best_view
from quorate.existing.target import ExistingCluster
from quorate.existing.ties import tied_to
from quorate.programs import safe
from quorate.programs.safe import Aftermath, Harm, Unanswered
from quorate.site.secrets import masked
from quorate.target.shell import Unreachable
from quorate.waiting import Timeout, wait_for

PLACEMENT_HARMS = ("promotion", "stays", "stops")
"""The kinds of harm that come from scores, the most telling first."""
REPORTED_S = 15
"""From the start of a monitor until its score or attribute is in the CIB."""
EVERY = timedelta(seconds=3)


def forecast(target: ExistingCluster, fault: Allowable) -> Aftermath:
    """Return what would follow a fault. Raises Invalid if nobody can tell."""
    try:
        return safe.forecast(
            partial(_run_for_forecast, target, best_view(target.before).dc), *fault.step
        )
    except Unanswered as missing:
        raise Invalid(f"no {fault.name}, since its effect is not known: {missing}") from None


def settled_forecast(target: ExistingCluster, fault: Allowable, first: Aftermath) -> Aftermath:
    """Return the forecast for `fault` once the scores have settled, starting from `first`.

    It asks again while a monitor of a clone may yet raise a score, as that of a new replica.
    """
    answers, within_s = [first], monitors_s(target)

    def ask() -> list[str]:
        """Make a new forecast, and return the texts of its harms that come from scores."""
        answers.append(forecast(target, fault))
        return [harm.text for harm in harms(target, answers[-1]) if harm.kind in PLACEMENT_HARMS]

    if within_s and any(harm.kind in PLACEMENT_HARMS for harm in harms(target, first)):
        with suppress(Timeout):  # the last answer has the reason
            wait_for(
                f"the cluster is ready for the {fault.name}",
                ask,
                lambda wrong: not wrong,
                within=timedelta(seconds=within_s + REPORTED_S),
                every=EVERY,
                lacking=lambda wrong: wrong[:1],
            )
    return answers[-1]


def monitors_s(target: ExistingCluster) -> float:
    """Return the time in which each clone is monitored once; 0 without clones."""
    periods_s = []
    for resource in target.site.resources:
        if resource.is_clone and not resource.is_stopped:
            for monitor in resource.monitors:
                dampen_s = resource.params["dampen"].seconds()
                periods_s.append(monitor["interval"].seconds() + dampen_s)
    return max(periods_s, default=0)


def harms(target: ExistingCluster, answer: Aftermath) -> list[Harm]:
    """Return the harms in `answer` that concern the inventory's services, the most telling first.

    A restart on the way refuses no fault: it is an outage that the test measures.
    """
    site, guests = target.site, target.topology.guests.values()
    needed = {part.id for guest in guests for part in tied_to(site, guest.resource)}
    others = site.cib.resources.keys() - needed
    relevant = []
    for harm in answer.harms:
        concerns_others = harm.kind in PLACEMENT_HARMS and harm.subject in others
        if harm.kind != "disturbs" and not concerns_others:
            relevant.append(harm)

    def rank(harm: Harm) -> int:
        """Return the place of `harm` in the order; those that no score causes come first."""
        return PLACEMENT_HARMS.index(harm.kind) if harm.kind in PLACEMENT_HARMS else -1

    return sorted(relevant, key=rank)


def changes(answer: Aftermath) -> Iterator[str]:
    """Yield a phrase for each resource that moves, and for a fencing, in the forecast `answer`."""
    for name, old in answer.before.items():
        if (new := answer.after.get(name, [])) != old:
            place = f"on {' and '.join(new)}" if new else "nowhere"
            subject = name.replace(":", " is ") if ":" in name else f"{name} runs"
            yield f"{subject} {place}"
    if answer.fenced:
        yield f"{' or '.join(answer.fenced)} is fenced"


def why_not(target: ExistingCluster, member: str, resource: str, nodes: Collection[str]) -> str:
    """Ask `member` what keeps `resource` from `nodes`; "" if nothing does, or nobody can tell."""
    with suppress(Unanswered):
        return safe.why_not(partial(_run_for_forecast, target, member), resource, nodes)
    return ""


def _run_for_forecast(
    target: ExistingCluster, member: str | None, command: str, node: str, stdin: str
) -> str:
    """Run `command` with the input `stdin` on `node`, or else on `member`; return its output.

    Raises Unanswered if the command fails or the node is silent.
    """
    nodes = target.topology.nodes
    name = node or member or next(iter(nodes))
    if name not in nodes:
        raise Unanswered(f"the inventory has no address of {name}")
    try:
        result = target.shell.run(nodes[name], f"printf %s {shlex.quote(stdin)} | {{ {command}\n}}")
    except Unreachable as error:
        raise Unanswered(str(error)) from None
    if not result.ok:
        last_line = result.stderr.strip().rpartition("\n")[2] or f"status {result.code}"
        raise Unanswered(f"`{command.split()[0]}` has failed on {name} ({masked(last_line)})")
    return result.stdout
