"""Why a resource stayed down."""

import re
from collections.abc import Callable, Collection, Sequence
from contextlib import suppress

from quorate.incident import words
from quorate.incident.advice import start_pacemaker
from quorate.incident.chain import Chain, configured, logged, not_found
from quorate.incident.corosync.quorum import why_no_quorum
from quorate.incident.drbd.promotion import why_outvoted
from quorate.incident.evidence import Evidence
from quorate.incident.fencing.causes import why_not_fenced
from quorate.incident.line import WARNING
from quorate.incident.messages import Fact, Kind
from quorate.incident.mistakes import mistake
from quorate.incident.pacemaker.settings import settings_as_cause
from quorate.incident.resources.operations import CLEAN_UP, failures, why_barred, why_failed
from quorate.incident.spans import SLACK_S
from quorate.site import tools
from quorate.site.forecast.what_if import NoAnswer, Question, needed_by
from quorate.site.pacemaker import cib_status, locations
from quorate.site.pacemaker.node_attributes import has_state
from quorate.site.read.xml import Element
from quorate.site.site import Site

INPUTS = "the scheduler's inputs from /var/lib/pacemaker/pengine of the DC"
SCORES = "the scores of {}: `crm_simulate -Ls`"
Period = tuple[float, float]
Injected = Callable[[Site], Collection[Element]]
"""Returns the settings that the faults of a test have made. They are no cause."""


def why_down(
    evidence: Evidence, name: str, from_s: float, until_s: float, injected: Injected = lambda _: ()
) -> Chain:
    """Return why the resource `name` does not run at `until_s`."""
    site = evidence.site_at(until_s)
    names = needed_by(site, name)
    for plan in evidence.all(Kind.PLANNED, from_s, until_s)[::-1]:
        if plan.resource in names:
            names.update(re.findall(r"(?:required|unrunnable|with) ([^\s:]+)", plan.detail))
    if cause := _obstacle_for_all(evidence, from_s, until_s) or _lasting_failure(
        evidence, names, from_s, until_s
    ):
        return cause
    if cause := _waiting_probe(evidence, name, from_s, until_s):
        return cause
    obstacles = _ask_scheduler(evidence, site, name, injected, Question.obstacles)
    setting = settings_as_cause(site, obstacles, "forbids it") if site and obstacles else Chain()
    if not all(element.get("name") == "standby" for element in obstacles):
        return setting
    return (  # a standby says why it left its node, but not why no other one took it
        _missing_agent(site, names)
        or _barring_failure(evidence, site, names, from_s, until_s)
        or _missing_promotion_score(evidence, site, names, until_s)
        or setting
        or not_found(SCORES.format(name) if site else INPUTS)
    )


def why_kept(
    evidence: Evidence, name: str, nodes: Sequence[str], period: Period, injected: Injected
) -> Chain:
    """Return why the running resource `name` does not move to the first of `nodes`."""
    site = evidence.site_at(period[1])
    companions = site.constraints.companions.leaders(name) if site else {}
    names = needed_by(site, name) | {end.id for end in companions}
    hindrances = _ask_scheduler(
        evidence, site, name, injected, lambda question: question.hindrances(nodes[0])
    )
    return (
        _obstacle_for_all(evidence, *period)
        or _lasting_failure(evidence, names, *period)
        or (
            settings_as_cause(site, hindrances, f"keeps {name} from {nodes[0]}")
            if site and hindrances
            else Chain()
        )
        or _missing_agent(site, names)
        or _barring_failure(evidence, site, names, *period)
        or _missing_promotion_score(evidence, site, names, period[1], nodes)
        or not_found(SCORES.format(name) if site else INPUTS)
    )


def _obstacle_for_all(evidence: Evidence, from_s: float, until_s: float) -> Chain:
    """Return a chain if all resources are blocked: by a lost quorum, or by an unfenced node."""
    last = evidence.before(Kind.TRANSITION, until_s) or evidence.before(Kind.NO_QUORUM, until_s)
    is_gone = last and evidence.first(Kind.FENCED, last.at_s, until_s, node=last.node)
    site = evidence.site_at(until_s)
    matters = not (is_gone or (site and site.options["no-quorum-policy"].is_("ignore")))
    if last and matters and (cause := why_no_quorum(evidence, until_s, last.node)):
        return cause
    for kind in (Kind.NOT_FENCED, Kind.UNCLEAN):
        for fact in {
            report.node: report for report in evidence.all(kind, from_s, until_s)
        }.values():
            fenced = {fencing.node for fencing in evidence.all(Kind.FENCED, fact.at_s - 1, until_s)}
            if fenced.isdisjoint((fact.node, fact.line.node)) and (
                cause := why_not_fenced(evidence, fact.node, from_s, until_s)
            ):
                return cause
    if refusal := evidence.first(Kind.NO_DEVICE, last.at_s - SLACK_S if last else from_s, until_s):
        text = "fencing is on, and there is no fence device"
        return logged(text, refusal.line, "Add a fence device for each node.")
    return Chain()


def _waiting_probe(evidence: Evidence, name: str, from_s: float, until_s: float) -> Chain:
    """Return a chain if the start of resource `name` waits for a probe on a pending node."""
    probe = rf"Action {re.escape(name)}(?::\d+)?_monitor_0 on (\S+) is unrunnable \(.*pending\)"
    for last in evidence.all(Kind.TRANSITION, from_s, until_s)[-1:]:
        for line in evidence.lines(last.line.node, last.at_s - SLACK_S, last.at_s):
            if match := re.search(probe, line.text):
                text = f"the start of {name} waits for its probe on {match[1]}"
                why = f"Corosync runs on {match[1]}, but Pacemaker does not"
                fix = start_pacemaker(match[1])
                return logged(text, line).because(configured(why, line.place, fix))
    return Chain()


def _lasting_failure(evidence: Evidence, names: set[str], from_s: float, until_s: float) -> Chain:
    """Return the first failure that no success and no fencing has made good."""
    for failure in failures(evidence, from_s, until_s):
        name, at_s = failure.resource, failure.at_s
        if name not in names or failure.action == "monitor":
            continue
        if evidence.first(Kind.SUCCEEDED, at_s, until_s, resource=name, action=failure.action):
            continue
        if failure.action in ("start", "promote") or not evidence.first(
            Kind.FENCED, at_s, until_s, node=failure.node
        ):
            return _with_blockade(evidence, failure).then(CLEAN_UP.format(name))
    return Chain()


def _with_blockade(evidence: Evidence, failure: Fact) -> Chain:
    """Return the chain of `failure`. For a stop, add the fix of what keeps it from a fencing."""
    cause, site = why_failed(evidence, failure), evidence.site_at(failure.at_s)
    if failure.action != "stop":
        return cause
    blockade = mistake(evidence, site, "failed-stop-not-fenced", failure.resource)
    return cause.then((blockade or mistake(evidence, site, "fencing-off")).advice)


def _ask_scheduler(
    evidence: Evidence,
    site: Site | None,
    name: str,
    injected: Injected,
    ask: Callable[[Question], list[Element]],
) -> list[Element]:
    """Return the settings that the scheduler names when it is asked about resource `name`."""
    if site and name in site.cib.resources and has_state(site):
        with suppress(NoAnswer):
            return ask(Question(site, name, evidence.inputs.schedule, injected(site)))
    return []


def _barring_failure(
    evidence: Evidence, site: Site | None, names: set[str], from_s: float, until_s: float
) -> Chain:
    """Return the chain of a past failure that still bars one of the resources `names`.

    It may be far older than the logs.
    """
    for bar in evidence.all(Kind.BARRED, from_s, until_s)[::-1]:
        members = {member.id for member in site.cib.members(bar.resource)} if site else set()
        for name in names & {bar.resource, *members}:
            return why_barred(evidence, bar, name, until_s)
    return Chain()


def _missing_agent(site: Site | None, names: set[str]) -> Chain:
    """Return a chain if a probe found the agent of one of `names` not installed on a node.

    Pacemaker counts that as no failure. Pacemaker counts it as no failure.
    """
    for result in site.cib.root.iterfind("status//lrm_rsc_op[@rc-code='5']") if site else ():
        name, node = next(result.iterancestors()).get("id", ""), result.get("on_node", "")
        if site and name in names and _is_usable(site, name, node):
            text = f"the agent of {name}, or a program that it needs, is not installed on {node}"
            cause = configured(text, site.cib.at(result), f"Install it on {node}.")
            return cause.then(CLEAN_UP.format(name))
    return Chain()


def _is_usable(site: Site, name: str, node: str) -> bool:
    """Return whether resource `name` may run on `node`. An arbitrator may run none."""
    try:
        resource = site.cib.resources.get(name)
        return bool(resource and locations.may_be_chosen(site, resource, node))
    except tools.Failed:
        return False


def _missing_promotion_score(
    evidence: Evidence,
    site: Site | None,
    names: set[str],
    until_s: float,
    among: Collection[str] = (),
) -> Chain:
    """Return a chain if a clone among `names` has no promotion score on any usable node."""
    if not site:
        return Chain()
    copies = sorted(copy for copy in cib_status.running(site.cib.root) if copy[1] in site.cib.nodes)
    for resource in (
        candidate
        for candidate in site.resources
        if candidate.id in names and candidate.is_promotable
    ):
        name = resource.id
        nodes = (
            node for copy_name, node in copies if copy_name == name and node in (among or [node])
        )
        scores = {
            node: site.cib.nodes[node].attributes[f"master-{name}"]
            for node in nodes
            if _is_usable(site, name, node)
        }
        if scores and all(score.number <= 0 for score in scores.values()):
            node, score = next(iter(scores.items()))
            has = f"the promotion score {score.text}" if score else "no promotion score"
            fix = f"Check whether the data of {name} on {node} is up to date."
            link = configured(f"the agent of {name} gives {node} {has}", resource.place, fix)
            cause = why_outvoted(evidence, node, until_s, [name])
            return link.because(cause or _agent_warning(evidence, site, name, node, until_s))
    return Chain()


def _agent_warning(evidence: Evidence, site: Site, name: str, node: str, until_s: float) -> Chain:
    """Return the last warning about `node` by the agent of resource `name`, as a chain.

    The node's peer may set the score.
    """
    lines = (line for member in site.nodes for line in evidence.lines(member, until_s=until_s))
    warnings = (line for line in lines if line.agent_of == name and line.level <= WARNING)
    about = [line for line in warnings if line.node == node or node in line.text]
    return words.quote_as_cause(evidence, max(about)) if about else Chain()
