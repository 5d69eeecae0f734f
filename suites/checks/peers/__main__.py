"""`python -m suites.checks.peers`: run the test tools of other projects on our clusters.

The clusters are the healthy one and broken ones. The result is a table in Markdown.

    python -m suites.checks.peers                          # all clusters of CLUSTERS
    python -m suites.checks.peers healthy stickiness-0     # two of them
    quorate down --lab peers                        # the lab stays up until then
"""

import sys
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from lxml import etree
from quorate.changes.change import load_change
from quorate.errors import Exit, InputError
from quorate.paths import HOME
from quorate.runs.pytest_process import run_pytest

HEALTHY = "healthy"
CLUSTERS = (
    HEALTHY,
    "fencing-off",
    "fence-agent-lies",
    "fence-devices-swapped",
    "two-node",
    "one-ring",
    "protocol-a",
    "cache-unsafe",
    "handler-says-fenced",
    "stickiness-0",
)
RUN = ["suites/checks/peers", "-m", "slow", "--lab=peers", "--profile=peers", "--keep-lab"]
JUNIT = HOME / "reports" / "latest" / "junit.xml"


@dataclass(frozen=True)
class Finding:
    """What one tool reported on one cluster."""

    cluster: str
    test: str
    seconds: float
    found: str
    """The first line of its report, or an empty string."""

    def row(self) -> str:
        """Return a row of the table."""
        found = self.found.replace("|", "\\|") or "nothing"
        return f"| {self.cluster} | {self.test} | {self.seconds:.0f} | {found} |"


def findings(cluster: str) -> Iterator[Finding]:
    """Run all tools on a cluster."""
    change = [] if cluster == HEALTHY else [f"--change={cluster}"]
    status = run_pytest([*RUN, *change], cwd=HOME)
    if status not in (Exit.OK, Exit.FAILED):
        sys.exit(status)  # there are no new results
    for case in etree.parse(JUNIT).iter("testcase"):
        failures = [child.get("message", "") for child in case if child.tag in ("failure", "error")]
        found = " ".join(failures).partition("\n")[0]
        yield Finding(cluster, case.get("name", ""), float(case.get("time", 0)), found)


def main(clusters: Sequence[str]) -> None:
    """Print the findings on these clusters, or on all of `CLUSTERS`."""
    try:
        for name in {*clusters} - {HEALTHY}:
            load_change(name)
    except InputError as error:
        sys.exit(f"quorate: {error}")
    rows = ["| cluster | tool | seconds | found |", "|---|---|---|---|"]
    try:
        for cluster in clusters or CLUSTERS:
            rows += [finding.row() for finding in findings(cluster)]
    finally:  # this takes hours: what was found before an interruption counts
        print("\n".join(rows))


if __name__ == "__main__":
    main(sys.argv[1:])
