"""The clusters that the table has, and which of the shipped tests each of them can run."""

import contextlib
import io
from dataclasses import dataclass
from functools import cached_property

import pytest
from quorate.gate.collecting import ONLY_COLLECTS
from quorate.paths import CHECKOUT
from quorate.plan.features import FEATURES, has
from quorate.plan.load import load
from quorate.plan.topology import Topology
from quorate.project.folder import shipped_suites

Needs = tuple[str, ...]
"""The features that one test needs of its cluster."""


@dataclass(frozen=True)
class Design:
    """A cluster whose results have a part of the page."""

    name: str
    profiles: tuple[str, ...] = ()
    twin_of: str = ""
    """What a twin is a copy of. Its files are not in the repository, so it has no plan here."""

    @cached_property
    def topology(self) -> Topology | None:
        """The design's nodes, votes and storage; None for a twin."""
        return None if self.twin_of else load(profiles=self.profiles).topology

    def why_not_applicable(self, variants: list[Needs]) -> str:
        """Return why none of a test function's `variants` can run here, or "" if one can."""
        if (topology := self.topology) is None:
            return ""
        lacking = [[need for need in needs if not has(topology, need)] for needs in variants]
        fewest = min(lacking, key=len)
        return f"needs {' and '.join(FEATURES[need][0] for need in fewest)}" if fewest else ""


PROFILES = ("two-nodes", "qdevice", "three-hosts", "live-migration", "shared-disk")
TWIN_OF = "two data nodes with three VMs, an arbitrator in standby, a ping rule and IPMI"
DESIGNS = {
    "reference": Design("reference"),
    **{profile: Design(profile, (profile,)) for profile in PROFILES},
    "fixed-twin": Design("fixed-twin", twin_of=TWIN_OF),
}


def features_of(topology: Topology) -> set[str]:
    """Return the names of all features that a cluster has."""
    return {feature for feature in FEATURES if has(topology, feature)}


class _Collector:
    """A plugin of pytest that notes what each collected test needs."""

    def __init__(self) -> None:
        self.functions: dict[str, list[Needs]] = {}

    def pytest_collection_finish(self, session: pytest.Session) -> None:
        for item in session.items:
            needs = tuple(need for mark in item.iter_markers("needs") for need in mark.args)
            self.functions.setdefault(item.nodeid.partition("[")[0], []).append(needs)


def shipped_functions() -> dict[str, list[Needs]]:
    """Return each test function of the shipped suites, with the needs of each of its variants."""
    collector = _Collector()
    suites = [str(CHECKOUT / "suites" / suite) for suite in shipped_suites()]
    with contextlib.redirect_stdout(io.StringIO()) as printed:
        status = pytest.main([*ONLY_COLLECTS, "-q", "-m", "", *suites], [collector])
    if status:
        raise SystemExit(printed.getvalue())
    return dict(sorted(collector.functions.items()))
