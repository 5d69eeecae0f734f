"""Verdicts as text for people: of one test, and of the repeats of a test."""

import math
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from statistics import median

from rich.markup import escape
from rich.table import Table

from quorate.judge.judgement import Breach, Judgement, Outage, Service, Verdict
from quorate.judge.measures.performance import Latency, Performance
from quorate.record.finding import Finding
from quorate.report.sentences import limit, losses, sentence
from quorate.runs.moments import from_fault
from quorate.runs.repeats import lengths

Rows = list[tuple[str, ...]]
"""A table for the terminal or a page. The first row is its head."""
AT_ONCE_S = 0.05
"""An outage that begins within this time of the fault is shown as `at the fault`."""


def describe(judged: Judgement) -> Iterator[str]:
    """Yield a test's judgement line by line: the verdict, its reasons, the measures."""
    yield f"verdict: {judged.verdict}"
    yield from (f"  {line}" for line in reasons(judged))
    for guest, reads in judged.reads.items():
        clients = {"TCP": judged.connections.get(guest), "ping": judged.echoes.get(guest)}
        others = "; ".join(
            f"{name} {_client_summary(service)}" for name, service in clients.items()
        )
        is_service_of_guest = "." in guest
        line = f"{guest} reads: {_outages_summary(reads)}"
        yield line if is_service_of_guest else f"{line}; {others}"
        yield from _outage_and_phase_lines(reads)
    for store in judged.acknowledged if judged.format == 1 else judged.writes:
        writes, held = judged.writes.get(store), _losses_text(judged, store)
        acknowledged = f"{judged.acknowledged.get(store, 0)} acknowledged"
        if before := at_stake(judged, store):
            acknowledged += f" (before the fault: {before})"
        outages = (
            f"{_outages_summary(writes)}; " if writes else ""
        )  # not measured by the first release
        yield f"{store} writes: {outages}{acknowledged}, {held}"
        if writes:
            yield from _outage_and_phase_lines(writes)
    yield from (f"{service}: {text}" for service, text in judged.remarks.items())
    for node, time_s in judged.detections_s.items():
        yield f"loss of {node} detected: {time_s:.1f} s after the fault"
    label = "limits:"
    for objective in judged.limits:
        yield f"{label} {limit(objective, met=objective.met)}"
        label = " " * len(label)
    for performance in judged.performance:
        yield f"under {performance.fault}, for {performance.length_s:.0f} s:"
        yield from (f"    {line}" for line in performance_lines(performance))


def at_stake(judged: Judgement, store: str) -> str:
    """Return how many writes a store acknowledged before the fault, and the age of the last one."""
    if (writes := judged.at_stake.get(store)) is None:
        return ""
    age = "" if writes.last_age_s is None else f", the last {1000 * writes.last_age_s:.0f} ms old"
    return f"{writes.acknowledged}{age}"


def services(judged: Judgement) -> Rows:
    """Return a table of the services: their longest outages, and what became of their writes."""

    def longest(service: Service | None) -> str:
        """Return the length of the longest outage of `service` as the text of a cell."""
        if service is None or not service.outages:
            return "none" if service else ""
        longest_s = max(outage.length_s for outage in service.outages)
        return f"{longest_s:.1f} s{_not_over_suffix(service.outages)}"

    head = ("Service", "Read outage", "Write outage", "Writes before the fault", "Data")
    rows: Rows = [head]
    for name in sorted({*judged.reads, *judged.acknowledged}):
        outages = map(longest, (judged.reads.get(name), judged.writes.get(name)))
        lost = _losses_text(judged, name) if name in judged.acknowledged else ""
        data = "; ".join(filter(None, (lost, judged.remarks.get(name))))
        rows.append((name, *outages, at_stake(judged, name), data))
    return rows


def performance_lines(performance: Performance) -> Iterator[str]:
    """Yield the latencies by guest, the loads by data node, and what the fault affected."""
    for guest, reads in performance.reads.items():
        latencies = {"reads": reads, "writes": performance.writes.get(guest)}
        texts = (f"{access} {_latency_text(latency)}" for access, latency in latencies.items())
        yield f"{guest}: {', '.join(texts)}"
    for node, load in performance.nodes.items():
        waits = {"a CPU": load.processor_wait, "memory": load.memory_wait}
        waits |= {"a disk": load.disk_wait}
        waited = ", ".join(f"{share:.0%} for {what}" for what, share in waits.items())
        yield f"{node}: {load.free_mib} MiB left, programs waited {waited}"
    yield from (f"affected: {sentence(finding)}" for finding in performance.gave)


def reasons(judged: Judgement, most: int | None = None) -> Iterator[str]:
    """Yield what explains a verdict: broken promises, doubts, what else was seen or is open.

    A summary shows `most` findings of each rule, and counts the others.
    """
    grounds: dict[str, Sequence[Finding]] = {
        "broken": judged.broken,
        "doubt": judged.doubts,
        "also seen": judged.causes,
    }
    for title, all_findings in grounds.items():
        findings = _distinct_findings(judged, all_findings)
        shown = [*_first_of_each_rule(findings, most)] if most else findings
        yield from (f"{title}: {format_finding(judged, finding)}" for finding in shown)
        if more := len(findings) - len(shown):
            yield f"{title}: {more} more like these, listed with the test"
    yield from (
        f"{breach.verdict}: {format_finding(judged, breach.finding)}" for breach in judged.tolerated
    )
    yield from dict.fromkeys(
        explanation(breach) for breach in judged.breaches if breach.why or breach.risk
    )
    yield from map(sentence, judged.fallbacks)
    yield from (f"new in the log: {sentence(finding)}" for finding in judged.new_lines)
    yield from (f"not tested: {sentence(finding)}" for finding in judged.untested)


def format_finding(judged: Judgement, finding: Finding) -> str:
    """Return the sentence of a finding, with its moments in seconds since the first fault."""
    return sentence(from_fault(judged, finding))


def first_reason(judged: Judgement) -> str:
    """Return the sentence of the decisive reason for a verdict, or "" if it has none."""
    return format_finding(judged, judged.reasons[0]) if judged.reasons else ""


def _distinct_findings(judged: Judgement, findings: Iterable[Finding]) -> list[Finding]:
    """Return each reason once. Of the periods in which the machine was loaded, the worst stays."""
    alike: dict[str, list[Finding]] = {}
    for finding in findings:
        key = (
            f"{finding.rule} {finding.subject}"
            if finding.is_of("load")
            else format_finding(judged, finding)
        )
        alike.setdefault(key, []).append(finding)
    return [max(group, key=lambda repeat: repeat.value or 0) for group in alike.values()]


def _first_of_each_rule(findings: Sequence[Finding], most: int) -> Iterator[Finding]:
    """Yield the first `most` of the `findings` of each rule."""
    seen = Counter[str]()
    for finding in findings:
        seen[finding.rule] += 1
        if seen[finding.rule] <= most:
            yield finding


def why(judged: Judgement) -> str:
    """Return each reason for a verdict once, in one line, the decisive ones first."""
    return "; ".join(
        format_finding(judged, finding) for finding in _distinct_findings(judged, judged.reasons)
    )


def explanation(breach: Breach) -> str:
    """Return the known cause of a broken promise, its fix, and who has accepted it."""
    cause = f"{breach.why} ({breach.cause})" if breach.cause else breach.why
    is_limit, is_accepted = breach.verdict is Verdict.LIMIT, breach.verdict is Verdict.ACCEPTED
    parts = {
        "Accepted" if is_accepted else "Not accepted": breach.risk,
        "Limit of the stack" if is_limit else "Cause": "" if cause in breach.risk else cause,
        "What helps" if is_limit else "Fix": breach.fix,
    }
    return " ".join(f"{label}: {text.rstrip('.')}." for label, text in parts.items() if text)


def tolerance(judged: Judgement) -> str:
    """Return `LIMIT: ` or `ACCEPTED: ` with the reasons, if that is the verdict; else ""."""
    if judged.verdict not in (Verdict.LIMIT, Verdict.ACCEPTED):
        return ""
    worst = sorted(judged.tolerated, key=lambda breach: breach.verdict is not judged.verdict)
    _, _, reasons = " ".join(dict.fromkeys(map(explanation, worst))).partition(": ")
    return f"{judged.verdict.upper()}: {reasons}"


def _losses_text(judged: Judgement, store: str) -> str:
    """Return what became of the acknowledged writes of `store`."""
    store_losses = judged.losses.get(store, "not read at the end")
    return store_losses if isinstance(store_losses, str) else losses(store_losses.model_dump())


def repeat_statistics(repeats: Sequence[Judgement]) -> Rows:
    """Return a table of the outages and phases of a test's repeats. It never shows an average."""
    rows: Rows = [("measure", "times", "min", "median", "95 %", "max", "not over")]
    for what, measured in lengths(repeats).items():
        ordered = sorted(length.seconds for length in measured)
        most = ordered[math.ceil(0.95 * len(ordered)) - 1]
        values = (ordered[0], median(ordered), most, ordered[-1])
        endless = sum(not length.over for length in measured)
        shown = (f"{value:.1f} s" for value in values)
        rows.append((what, str(len(ordered)), *shown, str(endless or "")))
    return rows


def table(rows: Rows) -> Table:
    """Return a table for the terminal."""
    rich_table = Table(*rows[0], box=None, pad_edge=False)
    for row in rows[1:]:
        rich_table.add_row(*map(escape, row))
    return rich_table


def _outages_summary(service: Service) -> str:
    """Return one line: the only outage, or the number, the sum and the longest of several."""
    outages = service.outages
    if not outages:
        return "no outage"
    if len(outages) == 1:
        return f"1 outage, {_outage_text(outages[0])}"
    longest_s = max(outage.length_s for outage in outages)
    sums = f"{_total_s(outages):.1f} s in all, longest {longest_s:.1f} s"
    return f"{len(outages)} outages, {sums}{_not_over_suffix(outages)}"


def _outage_and_phase_lines(service: Service) -> Iterator[str]:
    """Yield each outage if there are several, and each phase."""
    if len(service.outages) > 1:
        yield from (f"    {_outage_text(outage)}" for outage in service.outages)
    for phase in service.phases:
        unsure = f"± {phase.uncertainty_s:.1f} s{'' if phase.distinct else ', not distinct'}"
        yield f"    {phase.phase}: {phase.length_s:.1f} s ({unsure})"


def _outage_text(outage: Outage) -> str:
    """Return the length of `outage` in words, with its resolution and when it began."""
    length = f"{outage.length_s:.1f} s (± {outage.resolution_s:.1f} s)"
    return f"{length}{_since_fault(outage.after_s)}{_not_over_suffix([outage])}"


def _since_fault(after_s: float | None) -> str:
    """Return a suffix such as `, 3.0 s after the fault` for `after_s`; "" for None."""
    if after_s is None:
        return ""
    if abs(after_s) < AT_ONCE_S:
        return ", at the fault"
    return f", {abs(after_s):.1f} s {'after' if after_s > 0 else 'before'} the fault"


def _client_summary(service: Service | None) -> str:
    """Return a summary of the outages of another kind of client."""
    if service is None:
        return "not measured"
    if not service.outages:
        return "no outage"
    number = len(service.outages)
    times = f" in {number} outages" if number > 1 else ""
    return f"{_total_s(service.outages):.1f} s{times}{_not_over_suffix(service.outages)}"


def _latency_text(latency: Latency | None) -> str:
    """Return the median and the longest time of `latency` as text, or "none"."""
    return f"{latency.median_ms:.0f} ms (at most {latency.longest_ms:.0f})" if latency else "none"


def _total_s(outages: Iterable[Outage]) -> float:
    """Return the summed length of `outages` in seconds."""
    return sum(outage.length_s for outage in outages)


def _not_over_suffix(outages: Iterable[Outage]) -> str:
    """Return ", not over" if one of `outages` lasted until the end of the test, else ""."""
    return "" if all(outage.over for outage in outages) else ", not over"
