"""The cause of a failed test: which question its broken promise puts to the evidence."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import cached_property, partial

from quorate.incident import words
from quorate.incident.chain import Chain, configured, logged, not_found
from quorate.incident.complaints import thin_pool_blocks_writes
from quorate.incident.copies import started_outside
from quorate.incident.course import outcomes
from quorate.incident.deaths import stop_timed_out
from quorate.incident.evidence import Evidence
from quorate.incident.fencing import fencing_is_off, why_late
from quorate.incident.line import Line
from quorate.incident.messages import Kind
from quorate.incident.mistakes import mistake
from quorate.incident.novel import novel
from quorate.incident.placement import why_down, why_kept
from quorate.incident.quorum import VOTES
from quorate.incident.spans import SLACK_S
from quorate.incident.symptoms import chains
from quorate.judge.measures.defaults import stayed_slow
from quorate.judge.measures.spans import running
from quorate.judge.measures.write_loss import guest_of
from quorate.judge.recovery import Recovery
from quorate.record.effects import effects_of
from quorate.record.events import Diagnosed, JournalLine
from quorate.record.finding import Finding
from quorate.record.timeline import Record
from quorate.report.consoles import console_lines
from quorate.report.drbd_causes import (
    early_promotion,
    early_start,
    failed_handler,
    first_lines,
    untrue_handler,
    waiting_handler,
    writes_wait_for_fencing,
)
from quorate.report.libvirt_causes import destroyed_by_agent, started_by_libvirt
from quorate.report.recorded_evidence import RECORD
from quorate.report.unmet import Stay, injected
from quorate.site.forecast.what_if import needed_by
from quorate.site.site import Site
from quorate.storage.drbd import EARLY_PROMOTION

OF_HARNESS = ("quorate", "sshd", "sudo", "systemd-logind")
"""These log the test's own commands."""
STOPS = (Kind.PLANNED, Kind.FAILED, Kind.NOT_FENCED)
"""The last of these is where a recovery has stopped."""
MISSED_WRITE = "DRBD calls both replicas up to date, but a write has reached only one of them"
VERIFY = (
    "Look for what writes to the volume below DRBD, or clears its bitmap. "
    "On a real cluster, `drbdadm verify` finds such blocks."
)
STAYED_SLOW = "the resync of {} stayed slow after the test had raised `c-min-rate`"
OTHER_BRAKES = "Check the replication link, the disk of the returning node, and `c-max-rate`."
LOST_PING = "lost_ping_target"
LOADED = {
    "split-brain-discards": "after-sb-",
    "replication-asynchronous": "with protocol [AB]",
    "drbd-does-not-fence": "with (fencing dont-care|quorum off)",
    "flushes-off": "flushes no",
    "slow-peer-holds-writes": "with (ko-count|timeout)",
    "resync-slow": r"with (resync|c-\w+)-rate",
}
"""The options with which a running DRBD makes the same mistake, though its files are right."""


@dataclass(frozen=True)
class Inquiry:
    """About the time from a test's beginning to its end."""

    record: Record
    evidence: Evidence
    running: Site
    """The nodes with what they had loaded."""

    def corrected(self, at: Recovery) -> Recovery:
        """Return the step by Pacemaker's word: a group may be up only in part."""
        resource = self.record.topology.guests[at.guest].resource
        found = outcomes(self.evidence, self.record.settled_s, self.record.end_s)
        is_down = any(outcome.is_down and outcome.resource == resource for outcome in found)
        return replace(at, step="start") if at.step == "answer" and is_down else at

    def shows(self, at: Recovery) -> bool:
        """Return False for "not detected" if the scheduler did react, or no journal was read."""
        resource = self.record.topology.guests[at.guest].resource
        plans = self.evidence.all(Kind.PLANNED, self.record.settled_s, resource=resource)
        return at.step != "detection" or bool(self.record.of(JournalLine) and not plans)

    def of_outage(self, at: Recovery) -> Chain:
        """Return why a guest never came back."""
        if at.step == "answer":
            return self.diagnosed(at.guest, at.node) or self._of_answer(at) or self._console(at)
        resource = self.record.topology.guests[at.guest].resource
        period = self.record.settled_s, self.record.end_s
        cause = why_down(self.evidence, resource, *period, partial(injected, self.record))
        if not cause and at.step == "detection":
            cause = self._mistake("monitor-missing role-not-monitored not-managed", at.guest)
        if not cause and at.step == "promotion":
            cause = waiting_handler(self.record, self.evidence, at) or cause
        return (
            cause or self._about(at.guest) or self._unfenced() or self.diagnosed(at.guest) or cause
        )

    def overfull(self, broken: Finding) -> Chain:
        """Return that a node's VMs did not fit into its memory, unless a fault has taken that."""
        record, may_follow = self.record, broken.is_of("unended", "limit", "expected", "I9", "I11")
        if not may_follow or any("memory" in str(fault.form) for fault in record.faults):
            return Chain()
        for kill in self._logs(r"ut of memory: Killed process \d+ \(qemu", "")[:1]:
            spans = {name: running(record, name) for name in record.topology.guests}
            there = [name for name in spans if any(one.node == kill.node for one in spans[name])]
            text = f"{kill.node} has too little memory for {', '.join(there)}"
            fix = f"Give {kill.node} more memory, or these VMs less. `quorate check` has the sums."
            return logged(f"{text}, so its OOM killer killed a VM", kill, fix)
        return Chain()

    def delayed(self, broken: Finding) -> Chain:
        """Return a start-delay that is as long as a recovery was late, or longer."""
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
        """Return why a guest did not follow a move or a standby."""
        record, guest = self.record, self.record.topology.guests[stay.guest]
        nodes = [stay.destination] if stay.destination else [*{*guest.nodes} - {stay.node}]
        period, ours = (record.settled_s, record.end_s), partial(injected, record)
        return why_kept(self.evidence, guest.resource, sorted(nodes) or guest.nodes, period, ours)

    def new_before(self, cause: Chain, broken: Finding) -> list[str]:
        """Return the rare lines before a cause, or else before the promise was broken."""
        evidence, record = self.evidence, self.record
        zero_s = record.faults[0].at_s if record.faults else record.settled_s
        kinds = STOPS if broken.is_of("unended", "expected") else ()
        stops_s = (fact.at_s for kind in kinds for fact in evidence.all(kind, zero_s))
        broken_s = broken.until_s or broken.from_s or record.end_s
        at_s = cause.begin_s or max(stops_s, default=broken_s)
        lines = [line for node in record.topology.nodes for line in evidence.lines(node)]
        own = [line for line in lines if not line.program.startswith(OF_HARNESS)]
        return [
            f"{line.at_s - zero_s:+.1f} s {line.node} {line.program}: {words.safe(evidence, line)}"
            for line in novel(own, (), replace(cause, silent_s=at_s), cause.links)
        ]

    def diagnosed(self, subject: str, node: str | None = None) -> Chain:
        """Return what was found on the nodes about a guest or a node, while the failure lasted."""
        for one in self.record.of(Diagnosed):
            if one.cause and one.subject == subject and node in (None, one.node):
                return configured(one.cause, RECORD, one.fix)
        return Chain()

    def of_delay(self, at: Recovery) -> Chain:
        """Return why a step took too long."""
        evidence, from_s = self.evidence, self.record.settled_s
        if at.step == "fencing" and (done := evidence.first(Kind.FENCED, from_s, node=at.node)):
            return why_late(evidence, done, from_s)
        token = evidence.first(Kind.TOKEN_LOST, from_s)
        if at.step == "detection" and token and "timed out" in token.line.text:
            effect = words.quoted(evidence, token.line, "Lower `token` in corosync.conf.")
            return effect.because(
                mistake(evidence, self.running, "corosync-not-reloaded", of="token|consensus")
            )
        late = at.step == "answer" and (
            self._of_answer(at) or early_start(self.record, evidence, at)
        )
        is_promotion = at.step == "promotion"
        refused = early_promotion(self.record, evidence) if is_promotion else Chain()
        return late or self._about(at.guest) or refused

    def of_promise(self, broken: Finding) -> Chain:
        """Return why any other promise was broken."""
        topology = self.record.topology
        subject = broken.subject if broken.subject in topology.nodes else guest_of(broken.subject)
        if cause := next(filter(None, self._at_work(broken, subject)), None):
            return cause
        if broken.is_of("I1", "I2", "I3", "I4", "I5", "I9"):
            return Chain()  # nothing that Pacemaker logs as trouble explains these
        if subject in (*topology.nodes, *topology.guests):
            return self._about(subject)
        text = _promise_text(broken)
        named = [name for name in (*topology.guests, *topology.nodes) if _has(text, {name})]
        return next(filter(None, map(self._about, named or [""])), Chain()) or self._unfenced()

    def _at_work(self, broken: Finding, subject: str) -> Iterator[Chain]:
        """Yield the findings of `check` whose consequence the record shows, for this subject."""
        if broken.is_of("I1", "I2", "I3"):
            yield self._unfenced()
            yield self._untrue()
        yield started_by_libvirt(broken)
        yield self._fenced_by_minority(broken)
        if broken.is_of("expected"):
            yield from self._at_work_in_promise(broken)
        if broken.is_of("I4"):
            yield self._mistake("quorum-ignored quorum-freezes")
        if broken.is_of("I7.copies"):
            yield configured(MISSED_WRITE, RECORD, VERIFY)
        if broken.is_of("I13.quorum"):
            yield self._mistake(f"{VOTES} quorum-device-silent")
        if re.search(EARLY_PROMOTION, f"{broken.subject}: {broken.facts.get('text')}"):
            yield early_promotion(self.record, self.evidence)
        for node in self.record.topology.nodes:
            where = self.evidence, node, self.record.settled_s, self.record.end_s
            if broken.is_of("expected", "I9"):
                yield stop_timed_out(*where)
            if broken.is_of("expected", "limit.writes", "unended.writes"):
                yield thin_pool_blocks_writes(*where)
        if broken.is_of("I10"):
            rules = "order-missing order-after-start colocation-missing dependency-optional"
            yield self._mistake(rules, subject)
        if subject in self.record.topology.guests:
            yield from self._at_work_in_guest(broken, subject)

    def _at_work_in_promise(self, broken: Finding) -> Iterator[Chain]:
        """Yield the mistakes that break a test's own promise about a guest that it names."""
        record = self.record
        hit = {node for f in record.faults if f.form.get("kind") == LOST_PING for node in f.victims}
        needy = {f.form.get("guest") for f in record.faults if f.form.get("kind") == "memory_need"}
        for name, guest in record.topology.guests.items():
            if not _has(_promise_text(broken), {name}):
                continue
            has_moved = len({span.node for span in running(record, name)}) > 1
            if self._logs("Split-Brain detected.*automatically solved", f"drbd {guest.volume}/"):
                yield self._mistake("split-brain-discards")
            if has_moved and hit >= {*guest.nodes}:
                yield self._mistake("ping-not-dampened")
            if has_moved and name in needy:
                yield self._mistake("utilization-ignored")
            if "shut down in order" in _promise_text(broken):
                yield destroyed_by_agent(record, self.evidence, name)
            yield failed_handler(record, self.evidence, name)

    def _at_work_in_guest(self, broken: Finding, subject: str) -> Iterator[Chain]:
        evidence, record = self.evidence, self.record
        off = {fact.node for fact in evidence.all(Kind.OFF)}
        guest = record.topology.guests[subject]
        for twice in evidence.all(Kind.ACTIVE_TWICE) if broken.is_of("I1") else ():
            if twice.resource in needed_by(evidence.inputs.present, guest.resource):
                yield started_outside(evidence, twice)
        if broken.is_of("limit.redundant") and stayed_slow(record, subject):
            yield configured(STAYED_SLOW.format(subject), RECORD, OTHER_BRAKES)
        if broken.is_of("I11.rebooted"):
            yield self._panic(str(broken.facts.get("node")), subject)
        if broken.is_of("limit.writes"):
            yield writes_wait_for_fencing(record, evidence, broken, subject)
        hosts = {span.node for span in running(record, subject)}
        went_on = self._logs(r"-> (NetworkFailure|Timeout|BrokenPipe)", guest.volume)
        shown = {
            ("I5", "split-brain-discards"): evidence.all(Kind.SPLIT_BRAIN),
            ("I5", "replication-asynchronous cache-unsafe"): off & hosts,
            ("I5 I2", "drbd-does-not-fence"): len(went_on) > 1,
            ("I5", "flushes-off"): off >= {*guest.nodes},
            ("limit.writes", "slow-peer-holds-writes"): self._logs("ko-count", guest.volume),
            ("limit.redundant", "resync-slow"): self._logs("Began resync", ""),
        }
        for (promises, rules), is_at_work in shown.items():
            if is_at_work and broken.is_of(*promises.split()):
                yield self._mistake(rules, subject)
                options = LOADED[rules.split()[0]]
                yield mistake(evidence, self.running, "drbd-not-adjusted", guest.volume, of=options)
        if broken.is_of("I2", "I5"):
            yield untrue_handler(record, evidence, subject)
        if broken.is_of("limit.writes", "unended.writes"):
            yield failed_handler(record, evidence, subject)

    def _logs(self, pattern: str, name: str) -> list[Line]:
        return first_lines(self.record, self.evidence, pattern, name)

    def _unfenced(self) -> Chain:
        return fencing_is_off(self.evidence, self.record.end_s)

    def _fenced_by_minority(self, broken: Finding) -> Chain:
        """Return that a node which a fault had cut off was allowed to fence another one."""
        record, target = self.record, broken.subject
        cut_off = {node for fault in record.faults for node in effects_of(record, fault).leave}
        for asked in self.evidence.all(Kind.FENCE_ASKED, node=target):
            if broken.is_of("I6") and asked.line.node in cut_off - {target}:
                effect = logged(f"{asked.line.node} was cut off, and fenced {target}", asked.line)
                cause = self._mistake("quorum-ignored two-node-with-third-vote")
                return cause and effect.because(cause)
        return Chain()

    def _untrue(self) -> Chain:
        """Return a fencing that was confirmed, though its target never lost power."""
        for done in self.evidence.all(Kind.FENCED):
            goes_on = self.evidence.lines(done.node, done.at_s + SLACK_S)
            ends = (self.evidence.all(kind, node=done.node) for kind in (Kind.OFF, Kind.BOOTED))
            if goes_on and not any(ends):
                text = f"the fence device confirmed the fencing of {done.node}, which kept running"
                return logged(text, done.line, f"Check its agent, and the plug of {done.node}.")
        return Chain()

    def _mistake(self, rules: str, guest: str = "") -> Chain:
        known = self.record.topology.guests.get(guest)
        names = (*known.resources, known.volume, known.domain) if known else ()
        return mistake(self.evidence, self.evidence.inputs.present, rules, *names)

    def _about(self, subject: str) -> Chain:
        """Return the gravest chain that begins with a node, or with what a guest needs."""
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
        """What went wrong until each fault was reverted, and until the end; not what it intends."""
        record = self.record
        ends_s = [*filter(None, map(record.lifted_s, record.faults[-1:])), record.end_s]
        found = (c for end_s in ends_s for c in chains(self.evidence, record.settled_s, end_s))
        return [chain for chain in found if not chain.intended and (chain.cause or chain.fix)]

    def _of_answer(self, at: Recovery) -> Chain:
        waits = [line for line in self._logs("entered listening state", "") if line.node == at.node]
        fix = f"Switch STP off on that bridge of {at.node}: it delays each new port."
        return words.quoted(self.evidence, waits[0], fix) if waits else Chain()

    def _panic(self, node: str, guest: str) -> Chain:
        own = console_lines(self.record, node, guest)
        for found in filter(None, (re.search("Kernel panic - not syncing: (.*)", t) for t in own)):
            fix = f"Read the lines before it in console-{node}-{guest}.log."
            return configured(f'the kernel of {guest} panicked: "{found[1]}"', RECORD, fix)
        return Chain()

    def _console(self, at: Recovery) -> Chain:
        lines = console_lines(self.record, at.node, at.guest)
        last = [text.strip() for text in lines if text.strip()][-1:]
        ending = "".join(f'; its console ends with "{text}"' for text in last)
        return self._about(at.guest) or not_found(f"the log of {at.guest} itself{ending}")


def _promise_text(broken: Finding) -> str:
    """Return what a broken promise is about, without the state of the whole cluster."""
    return f"{broken.subject} {broken.facts.get('reason', '')}".partition("seen: ")[0]


def _has(text: str, names: set[str]) -> bool:
    return not names.isdisjoint(re.findall(r"[\w-]+(?:\.[\w-]+)*", text))
