"""Drawings for report pages, as SVG from Vega-Lite specifications. They need no script."""

import json
import subprocess
import sys
from collections.abc import Iterable, Iterator, Sequence
from typing import Any

from quorate.judge.measures.performance import Performance
from quorate.progress import log
from quorate.runs.effect import Measure

LEAST = 3
"""A curve needs as many levels."""
SIDES = ("before", "after")
RENDERER = "from vl_convert import vegalite_to_svg; print(vegalite_to_svg(input()), end='')"
"""Runs in a process of its own: its JavaScript engine aborts the process on a rare error."""


def _svg(specification: dict[str, Any]) -> str:
    """Return a specification as SVG, or "" if the renderer fails. A page also has the numbers."""
    command = sys.executable, "-P", "-X", "utf8", "-c", RENDERER
    given = json.dumps(specification)
    try:
        return subprocess.check_output(
            command, input=given, stderr=subprocess.PIPE, encoding="utf-8", timeout=120
        )
    except subprocess.SubprocessError as error:
        log.debug("%s: %s", error, getattr(error, "stderr", ""))
        log.warning("a drawing is left out: its renderer failed; `quorate report` tries again")
        return ""


def draw_levels(levels: Sequence[Performance]) -> str:
    """Return the median and the longest latency of each guest under rising pressure.

    Returns "" for a test with fewer faults than `LEAST`.
    """
    if len(levels) < LEAST:
        return ""
    level = {"field": "level", "type": "ordinal", "title": None, "axis": {"labelAngle": -20}}
    latency = {"field": "ms", "type": "quantitative", "title": "ms", "scale": {"type": "log"}}
    return _svg(
        {
            "title": "Latency under pressure",
            "width": 600,
            "data": {"values": [*_points(levels)]},
            "mark": {"type": "line", "point": True},
            "encoding": {
                "x": {**level, "sort": [one.fault for one in levels]},
                "y": latency,
                "color": {"field": "service", "title": None},
                "strokeDash": {"field": "value", "title": None, "legend": {"symbolType": "stroke"}},
            },
        }
    )


def _points(levels: Sequence[Performance]) -> Iterator[dict[str, Any]]:
    for level in levels:
        services = {f"{guest} reads": of for guest, of in level.reads.items()}
        services |= {f"{guest} writes": of for guest, of in level.writes.items()}
        for service, latency in services.items():
            point = {"level": level.fault, "service": service}
            yield point | {"value": "median", "ms": latency.median_ms}
            yield point | {"value": "longest", "ms": latency.longest_ms}


def draw_distributions(measures: Iterable[Measure]) -> str:
    """Return a dot for each repeat of a comparison's measures, and a line at each median.

    The measures that differ come first and are marked.
    """
    rows = {
        f"differs: {one.name}" if one.real else one.name: one.pairs_s
        for one in sorted(measures, key=lambda one: not one.real)
    }
    dots = [
        {"measure": row, "side": side, "seconds": seconds}
        for row, pairs in rows.items()
        for pair in pairs
        for side, seconds in zip(SIDES, pair, strict=True)
    ]
    return _svg(_strips(dots, [*rows]))


def _strips(dots: Sequence[dict[str, Any]], rows: Sequence[str]) -> dict[str, Any]:
    """Return the specification of a strip plot: a row for each measure, with its own scale."""
    seconds = {"field": "seconds", "type": "quantitative", "title": None, "axis": {"tickCount": 8}}
    side = {"field": "side", "title": None, "sort": SIDES}
    head = {"title": None, "labelAngle": 0, "labelAlign": "left", "labelLimit": 0}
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
