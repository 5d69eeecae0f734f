"""The cause of a failed test: which question its broken promise puts to the evidence."""

from dataclasses import dataclass, replace
from functools import cached_property, partial
from pathlib import Path

from quorate.incident import words
from quorate.incident.advice import start_pacemaker
from quorate.incident.chain import Chain, configured, logged, not_found
from quorate.incident.course import outcomes
from quorate.incident.evidence import Evidence
from quorate.incident.fencing.causes import why_late
from quorate.incident.line import Line
from quorate.incident.messages import Kind
from quorate.incident.pacemaker.placement import why_down, why_kept
from quorate.incident.ranking.novel import rare_lines_before
from quorate.incident.symptoms import chains
from quorate.incident.trial.consoles import console_lines
from quorate.incident.trial.delays import Delay, moved_back, why_detected_late
from quorate.incident.trial.drbd_causes import early_promotion, early_start
from quorate.incident.trial.handler_waits import waiting_handler
from quorate.incident.trial.injected import lack_of_resources
from quorate.incident.trial.mistakes import Mistakes, has_name, promise_text
from quorate.incident.trial.recorded_evidence import RECORD
from quorate.incident.trial.unmet import Stay, settings_that_are_no_cause
from quorate.incident.trial.usual import unusual_lines, without_usual
from quorate.judge.measures.spans import running
from quorate.judge.measures.write_loss import guest_of
from quorate.judge.recovery import Recovery
from quorate.record.events import Diagnosed, JournalLine
from quorate.record.finding import Finding
from quorate.record.timeline import Record
from quorate.site.forecast.what_if import needed_by
from quorate.site.site import Site

STOPS = (Kind.PLANNED, Kind.FAILED, Kind.NOT_FENCED)
"""The last of these is where a recovery has stopped."""


@dataclass(frozen=True)
class Inquiry:
    """The questions that a failed test puts to its evidence, from its beginning to its end."""

    record: Record
    evidence: Evidence
    running: Site
    """The nodes with what they had loaded."""

    def corrected(self, at: Recovery) -> Recovery:
        """Return `at` with the step "start" instead of "answer" if Pacemaker has the guest down.

        A group may be up only in part.
        """
        resource = self.record.topology.guests[at.guest].resource
        all_outcomes = outcomes(self.evidence, self.record.settled_s, self.record.end_s)
        is_down = any(outcome.is_down and outcome.resource == resource for outcome in all_outcomes)
        return replace(at, step="start") if at.step == "answer" and is_down else at

    def shows(self, at: Recovery) -> bool:
        """Return whether the logs support the step at which the recovery `at` is said to stop.

        "Not detected" has no support if the scheduler did react, or if no journal was read.
        """
        resource = self.record.topology.guests[at.guest].resource
        plans = self.evidence.all(Kind.PLANNED, self.record.settled_s, resource=resource)
        return at.step != "detection" or bool(self.record.of(JournalLine) and not plans)

    def of_outage(self, at: Recovery) -> Chain:
        """Return why the guest whose recovery stopped `at` a step never came back."""
        if at.step == "answer":
            return (
                self.diagnosed(at.guest, at.node)
                or self._bridge_delay(at)
                or self._trouble_or_console(at)
            )
        if at.step == "start" and (last := self._last_words.get(at.node)):
            text = f"Pacemaker on {at.node} ended while that node had the disk of {at.guest}"
            return logged(text, last, start_pacemaker(at.node))
        resource = self.record.topology.guests[at.guest].resource
        period = self.record.settled_s, self.record.end_s
        cause = why_down(
            self.evidence, resource, *period, partial(settings_that_are_no_cause, self.record)
        )
        if not cause and at.step == "detection":
            cause = self._mistakes.mistake(
                "monitor-missing role-not-monitored not-managed", at.guest
            )
        return (
            without_usual(cause, self.evidence)
            or self._gravest_chain_about(at.guest)
            or self._mistakes.unfenced()
            or self.diagnosed(at.guest)
            or self._mistakes.preventing(at)
            or cause
        )

    def overriding(self, broken: Finding, test: Path) -> Chain:
        """Return a cause of `broken` that holds whichever step the recovery had reached."""
        return (
            self._lack_of_memory(broken)
            or lack_of_resources(self.record, broken, self.evidence, test)
            or self._start_delay(broken)
            or waiting_handler(self.record, self.evidence, broken)
        )

    def _lack_of_memory(self, broken: Finding) -> Chain:
        """Return a chain if a node's VMs did not fit into its memory, and no fault took that."""
        record, may_follow = self.record, broken.is_of("unended", "limit", "expected", "I9", "I11")
        if not may_follow or any("memory" in str(fault.form) for fault in record.faults):
            return Chain()
        if kills := self._mistakes.logs(r"ut of memory: Killed process \d+ \(qemu", ""):
            kill = kills[0]
            spans = {name: running(record, name) for name in record.topology.guests}
            there = [name for name in spans if any(span.node == kill.node for span in spans[name])]
            text = f"{kill.node} has too little memory for {', '.join(there)}"
            fix = f"Give {kill.node} more memory, or these VMs less. `quorate check` has the sums."
            return logged(f"{text}, so its OOM killer killed a VM", kill, fix)
        return Chain()

    def _start_delay(self, broken: Finding) -> Chain:
        """Return a chain if a `start-delay` accounts for all the time by which `broken` is late."""
        guest = self.record.topology.guests.get(guest_of(broken.subject))
        is_late = broken.is_of("limit.reads", "limit.writes", "limit.echoes", "limit.phase")
        site, excess_s = self.evidence.inputs.present, (broken.value or 0) - (broken.limit or 0)
        if not (site and guest and is_late and len(running(self.record, guest.name)) > 1):
            return Chain()
        for name in sorted(
            {guest.resource, *needed_by(site, guest.resource)} & {*site.cib.resources}
        ):
            for action in ("start", "promote"):
                delay = site.cib.resources[name].operation(action)["start-delay"]
                if delay.seconds() >= excess_s > 0:
                    text = f"Pacemaker delays each {action} of {name}, as its {delay} says"
                    fix = f"Take start-delay out of the {action} operation of {name}."
                    return configured(text, delay.place, fix)
        return Chain()

    def of_stay(self, stay: Stay) -> Chain:
        """Return why the guest of `stay` remained on its node despite a move or a standby."""
        record, guest = self.record, self.record.topology.guests[stay.guest]
        nodes = [stay.destination] if stay.destination else [*{*guest.nodes} - {stay.node}]
        period, ours = (record.settled_s, record.end_s), partial(settings_that_are_no_cause, record)
        return why_kept(self.evidence, guest.resource, sorted(nodes) or guest.nodes, period, ours)

    def new_before(self, cause: Chain, broken: Finding) -> list[str]:
        """Return the rare log lines before `cause` as text, or else those before `broken`."""
        evidence, record = self.evidence, self.record
        zero_s = record.faults[0].at_s if record.faults else record.settled_s
        kinds = STOPS if broken.is_of("unended", "expected") else ()
        stops_s = (fact.at_s for kind in kinds for fact in evidence.all(kind, zero_s))
        broken_s = broken.until_s or broken.from_s or record.end_s
        at_s = cause.begin_s or max(stops_s, default=broken_s)
        unusual = [*unusual_lines(record, evidence)]
        return [
            f"{line.at_s - zero_s:+.1f} s {line.node} {line.program}: "
            f"{words.safe_text(evidence, line)}"
            for line in rare_lines_before(unusual, (), replace(cause, silent_s=at_s), cause.links)
        ]

    def nodes_without_pacemaker(self) -> tuple[str, ...]:
        """Return the nodes whose Pacemaker had stopped, and not started again by the end."""
        return tuple(self._last_words)

    @cached_property
    def _last_words(self) -> dict[str, Line]:
        """The last log line of pacemakerd by node, where that says that it stays down."""
        last = {
            line.node: line
            for node in self.record.topology.nodes
            for line in self.evidence.lines(node, until_s=self.record.observed_until_s)
            if line.program == "pacemakerd"
        }
        return {node: line for node, line in last.items() if "staying down" in line.text}

    def diagnosed(self, subject: str, node: str | None = None) -> Chain:
        """Return the cause that the test diagnosed on the nodes for the guest or node `subject`."""
        for diagnosis in self.record.of(Diagnosed):
            if diagnosis.cause and diagnosis.subject == subject and node in (None, diagnosis.node):
                return configured(diagnosis.cause, RECORD, diagnosis.fix)
        return Chain()

    def of_delay(self, delay: Delay) -> Chain:
        """Return why the recovery step of `delay` took too long."""
        evidence, from_s, at = self.evidence, self.record.settled_s, delay.at
        if at.step == "fencing" and (done := evidence.first(Kind.FENCED, from_s, node=at.node)):
            return why_late(evidence, done, from_s)
        if at.step == "detection":
            timers = why_detected_late(self.record, evidence, self.running, delay.took_s)
            return timers or self._gravest_chain_about(at.guest)
        if back := moved_back(self.record, evidence, at.guest):
            return back
        if at.step == "answer":
            return (
                self._bridge_delay(at)
                or early_start(self.record, evidence, at)
                or self._gravest_chain_about(at.guest)
            )
        if at.step == "promotion":
            return self._gravest_chain_about(at.guest) or early_promotion(self.record, evidence)
        return self._gravest_chain_about(at.guest)

    def of_promise(self, broken: Finding) -> Chain:
        """Return the cause of `broken`, a promise that is about neither an outage nor a delay."""
        topology = self.record.topology
        subject = broken.subject if broken.subject in topology.nodes else guest_of(broken.subject)
        if cause := next(filter(None, self._mistakes.causes(broken, subject)), None):
            return cause
        if broken.is_of("I1", "I2", "I3", "I4", "I5", "I9"):
            return Chain()  # nothing that Pacemaker logs as trouble explains these
        if subject in (*topology.nodes, *topology.guests):
            return self._gravest_chain_about(subject)
        text = promise_text(broken)
        named = [name for name in (*topology.guests, *topology.nodes) if has_name(text, {name})]
        return (
            next(filter(None, map(self._gravest_chain_about, named or [""])), Chain())
            or self._mistakes.unfenced()
        )

    @cached_property
    def _mistakes(self) -> Mistakes:
        """The helper that finds the mistakes in the configuration behind a broken promise."""
        return Mistakes(self.record, self.evidence, self.running)

    def _gravest_chain_about(self, subject: str) -> Chain:
        """Return the gravest chain about the node `subject`, or about what that guest needs."""
        nodes, resources = {subject}, set[str]()
        if guest := self.record.topology.guests.get(subject):
            needed = needed_by(self.evidence.inputs.present, guest.resource)
            resources = {subject, *guest.resources, *needed}
            nodes = {span.node for span in running(self.record, subject)} or {*guest.nodes}
        for chain in self._chains:
            if not subject or (nodes if chain.of_node else resources) & {*chain.links[0].about}:
                return chain
        return Chain()

    @cached_property
    def _chains(self) -> list[Chain]:
        """The chains of unintended trouble, up to the last fault's lift and up to the end."""
        record = self.record
        ends_s = [*filter(None, map(record.lifted_s, record.faults[-1:])), record.end_s]
        all_chains = (
            chain for end_s in ends_s for chain in chains(self.evidence, record.settled_s, end_s)
        )
        unintended = (
            without_usual(chain, self.evidence) for chain in all_chains if not chain.intended
        )
        return [chain for chain in unintended if chain.cause or chain.fix]

    def _bridge_delay(self, at: Recovery) -> Chain:
        """Return a chain if STP on the bridge of the guest's new node has delayed its answer."""
        waits = [
            line
            for line in self._mistakes.logs("entered listening state", "")
            if line.node == at.node
        ]
        fix = f"Switch STP off on that bridge of {at.node}: it delays each new port."
        return words.quote_as_cause(self.evidence, waits[0], fix) if waits else Chain()

    def _trouble_or_console(self, at: Recovery) -> Chain:
        """Return why the guest of `at` does not answer, or else point to its log and console."""
        lines = console_lines(self.record, at.node, at.guest)
        texts = [text.strip() for text in lines if text.strip()]
        ending = f'; its console ends with "{texts[-1]}"' if texts else ""
        return self._gravest_chain_about(at.guest) or not_found(
            f"the log of {at.guest} itself{ending}"
        )
