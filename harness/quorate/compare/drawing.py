"""The drawing of the outages before and after a change."""

from collections.abc import Iterable, Sequence
from typing import Any

from quorate.compare.measures import Measure
from quorate.compare.one_test import short_name
from quorate.report.drawing import render_svg

SIDES = ("before", "after")


def draw_distributions(measures: Iterable[Measure]) -> str:
    """Return a dot for each repeat of `measures`, and a line at each median."""
    rows = {f"{short_name(measure.test)}: {measure.name}": measure.pairs_s for measure in measures}
    dots = [
        {"measure": row, "side": side, "seconds": seconds}
        for row, pairs in rows.items()
        for pair in pairs
        for side, seconds in zip(SIDES, pair, strict=True)
    ]
    return render_svg(_strips(dots, [*rows]))


def _strips(dots: Sequence[dict[str, Any]], rows: Sequence[str]) -> dict[str, Any]:
    """Return the specification of a strip plot: a row for each measure, with its own scale."""
    seconds = {"field": "seconds", "type": "quantitative", "title": None, "axis": {"tickCount": 8}}
    side = {"field": "side", "title": None, "sort": SIDES}
    head = {"title": None, "labelAngle": 0, "labelAlign": "left", "labelLimit": 400}
    dot = {"mark": "circle", "encoding": {"x": seconds}}
    median = {"mark": {"type": "tick", "thickness": 3}}
    return {
        "title": "Seconds in each repeat, and their median",
        "data": {"values": dots},
        "facet": {"row": {"field": "measure", "sort": rows, "header": head}},
        "spec": {
            "width": 600,
            "encoding": {"y": side, "color": {**side, "legend": None}},
            "layer": [dot, {**median, "encoding": {"x": {**seconds, "aggregate": "median"}}}],
        },
        "resolve": {"scale": {"x": "independent"}},
    }
