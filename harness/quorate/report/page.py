"""The pages about runs."""

from collections.abc import Mapping, Sequence
from pathlib import Path

from quorate.report.drawing import draw_levels
from quorate.report.entry import function_and_variant, promise_of, title_with_variant
from quorate.report.failure import without_snapshot
from quorate.report.overview import Overview
from quorate.report.rendering import write_html
from quorate.report.sentences import sentence
from quorate.report.verdicts import describe, explanation, reasons, repeat_statistics

FILTERS = (
    describe,
    draw_levels,
    explanation,
    function_and_variant,
    promise_of,
    reasons,
    sentence,
    repeat_statistics,
    title_with_variant,
    without_snapshot,
)


def write_report(runs: Mapping[str, Path], page: Path, missing: Sequence[str] = ()) -> None:
    """Write the page of one or more stored runs, given by their names. `missing` never began.

    Raises:
        InputError: a file of a run is damaged.
        LabError: the page cannot be written.
    """
    write_page("report", page, all=Overview(runs, missing))


def write_page(template: str, page: Path, **values: object) -> None:
    """Write a page whose template uses the filters for runs.

    Raises:
        LabError: it cannot be written.
    """
    write_html(template, page, FILTERS, values)
