"""Stored runs: made ones with verdicts and without records, and a night of version 0.8.0."""

import tarfile
from pathlib import Path

from suites.checks.selftest.verdicts import verdict_of_reads

TOKEN = "power_cut.hit web membership"
"""The name of a limit."""
ARCHIVE = Path(__file__).parent / "captured" / "known-gaps-of-0.8.0.tar.xz"


def night_of_0_8_0(reports):
    """Unpack a night with known gaps, and return its run."""
    with tarfile.open(ARCHIVE) as archive:
        archive.extractall(reports, filter="data")
    return reports / "night-1"


def run(folder, verdicts):
    """Store a run."""
    for test, verdict in verdicts.items():
        (folder / test).mkdir(parents=True)
        (folder / test / "verdict.json").write_text(verdict.model_dump_json())
    return folder


def rounds(folder, *lengths, **after):
    """Store a pair of runs of one test for each two lengths of its outage."""
    return [
        (
            run(folder / f"before{number}", {"test_cut[web]": verdict_of_reads(before_s)}),
            run(folder / f"after{number}", {"test_cut[web]": verdict_of_reads(after_s, **after)}),
        )
        for number, (before_s, after_s) in enumerate(lengths)
    ]
