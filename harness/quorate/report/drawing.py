"""Drawings for report pages, as SVG from Vega-Lite specifications. They need no script."""

import json
import subprocess
import sys
from collections.abc import Iterator, Sequence
from typing import Any

from quorate.judge.measures.performance import Performance
from quorate.progress import log

LEAST = 3
"""A curve needs as many levels."""
RENDERER = "from vl_convert import vegalite_to_svg; print(vegalite_to_svg(input()), end='')"
"""Runs in a process of its own: its JavaScript engine aborts the process on a rare error."""


def render_svg(specification: dict[str, Any]) -> str:
    """Return a specification as SVG, or "" if the renderer fails. A page also has the numbers."""
    command = sys.executable, "-P", "-X", "utf8", "-c", RENDERER
    specification_json = json.dumps(specification)
    try:
        return subprocess.check_output(
            command, input=specification_json, stderr=subprocess.PIPE, encoding="utf-8", timeout=120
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
    return render_svg(
        {
            "title": "Latency under pressure",
            "width": 600,
            "data": {"values": [*_points(levels)]},
            "mark": {"type": "line", "point": True},
            "encoding": {
                "x": {**level, "sort": [performance.fault for performance in levels]},
                "y": latency,
                "color": {"field": "service", "title": None},
                "strokeDash": {"field": "value", "title": None, "legend": {"symbolType": "stroke"}},
            },
        }
    )


def _points(levels: Sequence[Performance]) -> Iterator[dict[str, Any]]:
    """Yield chart points for the median and the longest latency of each service in `levels`."""
    for level in levels:
        services = {f"{guest} reads": measured for guest, measured in level.reads.items()}
        services |= {f"{guest} writes": measured for guest, measured in level.writes.items()}
        for service, latency in services.items():
            point = {"level": level.fault, "service": service}
            yield point | {"value": "median", "ms": latency.median_ms}
            yield point | {"value": "longest", "ms": latency.longest_ms}
