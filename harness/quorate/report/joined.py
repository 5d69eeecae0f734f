"""The tests of several runs as one table. No result replaces another."""

from collections import Counter
from collections.abc import Iterable, Mapping

from rich.markup import escape
from rich.table import Table

from quorate.judge.judgement import Service, Verdict
from quorate.runs.junit import Case
from quorate.runs.results import Result

HEAD = ("test", "verdict", "seconds", "harness", "longest outage of reads", "of writes", "run")


def join_tables(results: Iterable[Result]) -> Table:
    """Return a table of all results: verdict, duration, and the longest outages of any guest."""
    table = Table(*HEAD, box=None, pad_edge=False)
    for result in results:
        outages = (
            _longest_outage_text(result.judged.reads),
            _longest_outage_text(result.judged.writes),
        )
        words = (_verdict_text(result), *_times(result.case), *outages, escape(result.run))
        table.add_row(escape(result.test), *words)
    return table


def counted_verdicts(counts: Counter[Verdict], order: Iterable[Verdict]) -> str:
    """Return `2 pass, 0 fail, 0 invalid`, with `limit` and `accepted` only if a test has them."""
    rare = (Verdict.LIMIT, Verdict.ACCEPTED)
    return ", ".join(
        f"{counts[verdict]} {verdict}"
        for verdict in order
        if counts[verdict] or verdict not in rare
    )


def _verdict_text(result: Result) -> str:
    """Return the verdict of `result`, with ", ran again" if its test was repeated."""
    return f"{result.judged.verdict}{', ran again' if result.ran_again else ''}"


def _times(case: Case | None) -> tuple[str, str]:
    """Return a test's duration, and the harness's own part of it if the test was observed."""
    if case is None:
        return "", ""
    return f"{case.whole_s:.0f}", "" if case.cluster_s is None else f"{case.harness_s:.0f}"


def _longest_outage_text(services: Mapping[str, Service]) -> str:
    """Return the seconds of the longest outage of any of `services`, or `none`."""
    lengths = [outage.length_s for service in services.values() for outage in service.outages]
    return f"{max(lengths):.1f}" if lengths else "none"
