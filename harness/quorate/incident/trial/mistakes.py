"""The mistakes of a cluster whose consequence a failed test shows."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from math import inf

from quorate.incident.chain import Chain, configured, logged
from quorate.incident.corosync.quorum import VOTES
from quorate.incident.evidence import Evidence
from quorate.incident.fencing.causes import fencing_is_off
from quorate.incident.line import Line
from quorate.incident.messages import Kind
from quorate.incident.mistakes import mistake
from quorate.incident.node.complaints import thin_pool_blocks_writes
from quorate.incident.node.deaths import stop_timed_out
from quorate.incident.pacemaker.copies import started_outside
from quorate.incident.spans import SLACK_S
from quorate.incident.trial.consoles import console_lines
from quorate.incident.trial.drbd_causes import (
    early_promotion,
    failed_handler,
    first_lines,
    untrue_handler,
    writes_wait_for_fencing,
)
from quorate.incident.trial.libvirt_causes import destroyed_by_agent, started_by_libvirt
from quorate.incident.trial.recorded_evidence import RECORD
from quorate.incident.trial.unmet import unmet_of
from quorate.judge.measures.defaults import stayed_slow
from quorate.judge.measures.spans import running
from quorate.judge.recovery import Recovery
from quorate.record.effects import effects_of
from quorate.record.events import ClusterView
from quorate.record.finding import Finding
from quorate.record.timeline import Record
from quorate.site.forecast.what_if import needed_by
from quorate.site.rules.catalogue import RULES
from quorate.site.site import Site
from quorate.storage.drbd import EARLY_PROMOTION

MISSED_WRITE = "DRBD calls both replicas up to date, but a write has reached only one of them"
VERIFY = (
    "Look for what writes to the volume below DRBD, or clears its bitmap. "
    "On a real cluster, `drbdadm verify` finds such blocks."
)
STAYED_SLOW = "the resync of {} stayed slow after the test had raised `c-min-rate`"
OTHER_BRAKES = "Check the replication link, the disk of the returning node, and `c-max-rate`."
DEFAULT_DROP_S = 6.6
"""Corosync's default token of 3 s, and its consensus (corosync.conf(5))."""
LOST_PING = "lost_ping_target"
LOADED = {
    "split-brain-discards": "after-sb-",
    "replication-asynchronous": "^protocol [AB]",
    "drbd-does-not-fence": "^(fencing dont-care|quorum off)",
    "flushes-off": "flushes no",
    "slow-peer-holds-writes": "^(ko-count|timeout)",
    "resync-slow": r"^(resync|c-\w+)-rate",
}
"""The options with which a running DRBD makes the same mistake, though its files are right."""
PREVENTS = {"fencing": "fencing quorum", "promotion": "promotion handler quorum"}
"""The reasons of the forecast by the step of a recovery that they prevent."""


@dataclass(frozen=True)
class Mistakes:
    """Asks the rules of `check`, but only for what the record shows at work."""

    record: Record
    evidence: Evidence
    running: Site
    """The nodes with what they had loaded."""

    def causes(self, broken: Finding, subject: str) -> Iterator[Chain]:
        """Yield each mistake of the configuration that can explain `broken` for `subject`.

        These are findings of `check` whose consequence the record shows. A chain may be empty.
        """
        if broken.is_of("I1", "I2", "I3"):
            yield self.unfenced()
            yield self._untrue_fencing()
        yield started_by_libvirt(broken)
        yield self._fenced_by_minority(broken)
        if broken.is_of("expected"):
            yield from self._mistakes_behind_expectation(broken)
        yield self._dropped_in_short_freeze(broken)
        yield self._replica_without_disk(broken)
        if broken.is_of("I4"):
            yield self.mistake("quorum-ignored quorum-freezes")
        if broken.is_of("I7.copies"):
            yield configured(MISSED_WRITE, RECORD, VERIFY)
        if broken.is_of("I13.quorum"):
            yield self.mistake(f"{VOTES} quorum-device-silent")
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
            yield self.mistake(rules, subject)
        if subject in self.record.topology.guests:
            yield from self._mistakes_of_guest(broken, subject)

    def _mistakes_behind_expectation(self, broken: Finding) -> Iterator[Chain]:
        """Yield the mistakes that break a test's own promise about the cluster, or a guest."""
        record = self.record
        if _was_unmanaged_from_the_start(record):
            yield self.mistake("not-managed")
        hit = {
            node
            for fault in record.faults
            if fault.form.get("kind") == LOST_PING
            for node in fault.victims
        }
        needy = {
            fault.form.get("guest")
            for fault in record.faults
            if fault.form.get("kind") == "memory_need"
        }
        for name, guest in record.topology.guests.items():
            if not has_name(promise_text(broken), {name}):
                continue
            has_moved = len({span.node for span in running(record, name)}) > 1
            if self.logs("Split-Brain detected.*automatically solved", f"drbd {guest.volume}/"):
                yield self.mistake("split-brain-discards")
            if has_moved and hit >= {*guest.nodes}:
                yield self.mistake("ping-not-dampened")
            if hit >= {*guest.nodes}:
                yield self.mistake("ping-stops-everything")
            if has_moved and name in needy:
                yield self.mistake("utilization-ignored")
            if unmet_of(record, broken) is None and not _is_harmed_by_fault(record, name):
                yield destroyed_by_agent(record, self.evidence, name)
            yield failed_handler(record, self.evidence, name)

    def _mistakes_of_guest(self, broken: Finding, subject: str) -> Iterator[Chain]:
        """Yield the mistakes that break the promise `broken` about the guest `subject`."""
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
        if broken.is_of("limit.writes", "I11.writes"):
            yield writes_wait_for_fencing(record, evidence, broken, subject)
        hosts = {span.node for span in running(record, subject)}
        went_on = self.logs(r"-> (NetworkFailure|Timeout|BrokenPipe)", guest.volume)
        shown = {
            ("I5", "split-brain-discards"): evidence.all(Kind.SPLIT_BRAIN),
            ("I5", "replication-asynchronous cache-unsafe"): off & hosts,
            ("I5 I2", "drbd-does-not-fence"): len(went_on) > 1,
            ("I5", "flushes-off"): off >= {*guest.nodes},
            ("limit.writes", "slow-peer-holds-writes"): self.logs("ko-count", guest.volume),
            ("limit.redundant", "resync-slow"): self.logs("Began resync", ""),
        }
        for (promises, rules), is_at_work in shown.items():
            if is_at_work and broken.is_of(*promises.split()):
                yield self.mistake(rules, subject)
                options = LOADED[rules.split()[0]]
                yield mistake(evidence, self.running, "drbd-not-adjusted", guest.volume, of=options)
        if broken.is_of("I2", "I5"):
            yield untrue_handler(record, evidence, subject)
        if broken.is_of("limit.writes", "unended.writes"):
            yield failed_handler(record, evidence, subject)

    def logs(self, pattern: str, name: str) -> list[Line]:
        """Return the first line of each node's log that matches `pattern` and contains `name`."""
        return first_lines(self.record, self.evidence, pattern, name)

    def unfenced(self) -> Chain:
        """Return a chain if the cluster went on without fencing after it had lost a node."""
        return fencing_is_off(self.evidence, self.record.end_s)

    def _fenced_by_minority(self, broken: Finding) -> Chain:
        """Return a chain if a node that a fault had cut off was allowed to fence another one."""
        record, target = self.record, broken.subject
        cut_off = {node for fault in record.faults for node in effects_of(record, fault).leave}
        for asked in self.evidence.all(Kind.FENCE_ASKED, node=target):
            if broken.is_of("I6") and asked.line.node in cut_off - {target}:
                effect = logged(f"{asked.line.node} was cut off, and fenced {target}", asked.line)
                cause = self.mistake("quorum-ignored two-node-with-third-vote")
                return cause and effect.because(cause)
        return Chain()

    def _dropped_in_short_freeze(self, broken: Finding) -> Chain:
        """Return a chain if a node was lost in a freeze that Corosync's defaults outlast."""
        if not broken.is_of("expected", "limit", "I11"):
            return Chain()
        for fault in self.record.faults:
            thawed_s = self.record.lifted_s(fault) or inf
            if fault.form.get("kind") != "frozen_node" or thawed_s - fault.at_s >= DEFAULT_DROP_S:
                continue
            node = fault.victims[0]
            if loss := self.evidence.first(Kind.LOST, fault.at_s, thawed_s, node=node):
                text = f"Corosync dropped {node} after {loss.at_s - fault.at_s:.1f} s"
                cause = self.mistake("token-short")
                fix = "" if cause else "Raise `token` in corosync.conf."
                return logged(text, loss.line, fix).because(cause)
        return Chain()

    def _replica_without_disk(self, broken: Finding) -> Chain:
        """Return a chain if `broken` is the start of a replica on a node that has no disk."""
        for name, guest in self.record.topology.guests.items():
            for failed in self.evidence.all(Kind.FAILED, self.record.settled_s, action="start"):
                is_astray = failed.resource in guest.resources and failed.node not in guest.nodes
                if is_astray and f"{failed.resource}_start_0" in f"{broken.subject} {broken.facts}":
                    text = f"the start of {failed.resource} on {failed.node} failed"
                    cause = self.mistake("replica-on-node-without-disk", name)
                    return cause and logged(text, failed.line).because(cause)
        return Chain()

    def _untrue_fencing(self) -> Chain:
        """Return a chain if a fencing was confirmed though its target never lost power."""
        for done in self.evidence.all(Kind.FENCED):
            goes_on = self.evidence.lines(done.node, done.at_s + SLACK_S)
            ends = (self.evidence.all(kind, node=done.node) for kind in (Kind.OFF, Kind.BOOTED))
            if goes_on and not any(ends):
                text = f"the fence device confirmed the fencing of {done.node}, which kept running"
                return logged(text, done.line, f"Check its agent, and the plug of {done.node}.")
        return Chain()

    def mistake(self, rules: str, guest: str = "") -> Chain:
        """Return as a chain the first of `rules` that is broken, for `guest` if one is given."""
        known = self.record.topology.guests.get(guest)
        names = (*known.resources, known.volume, known.domain) if known else ()
        return mistake(self.evidence, self.evidence.inputs.present, rules, *names)

    def preventing(self, at: Recovery) -> Chain:
        """Return an error of `check` that prevents the step at which a recovery has stopped."""
        site, reasons = self.evidence.inputs.present, {*PREVENTS.get(at.step, "").split()}
        rules = (rule for rule in RULES.values() if reasons & {*rule.explains})
        errors = (rule.name for rule in rules if site and rule.on(site).severity == "error")
        return self.mistake(" ".join(name for name in errors if name != "wrapper-outdated"))

    def _panic(self, node: str, guest: str) -> Chain:
        """Return the panic of the kernel of `guest` on `node`, if its console shows one."""
        console = console_lines(self.record, node, guest)
        for panic in filter(
            None, (re.search("Kernel panic - not syncing: (.*)", text) for text in console)
        ):
            fix = f"Read the lines before it in console-{node}-{guest}.log."
            return configured(f'the kernel of {guest} panicked: "{panic[1]}"', RECORD, fix)
        return Chain()


def _was_unmanaged_from_the_start(record: Record) -> bool:
    """Return whether maintenance mode or an unmanaged resource is none of the test's doing."""
    views = record.of(ClusterView)
    if not views:  # the test has failed before its observers began
        return not record.faults
    view = views[0].view
    return (
        view.maintenance
        or any(member.maintenance for member in view.members.values())
        or not all(resource.managed for resource in view.resources)
    )


def _is_harmed_by_fault(record: Record, guest: str) -> bool:
    """Return whether a fault was aimed at `guest` itself, so that it cannot shut down."""
    forms = (fault.form for fault in record.faults)
    return any(form.get("guest") == guest and form.get("kind") != "move" for form in forms)


def promise_text(broken: Finding) -> str:
    """Return what a broken promise is about, without the state of the whole cluster."""
    return f"{broken.subject} {broken.facts.get('reason', '')}".partition("seen: ")[0]


def has_name(text: str, names: set[str]) -> bool:
    """Return whether one of the names is a word of the text."""
    return not names.isdisjoint(re.findall(r"[\w-]+(?:\.[\w-]+)*", text))
