"""The further runs of a failed test (`--confirm`). Each has a folder in that of the test."""

from pathlib import Path

from quorate.judge.judgement import Verdict
from quorate.runs.store import NoVerdict, read_verdict

PREFIX = "confirm-"


def how_often(test: Path) -> str:
    """Return `failed 1 of 3` for the folder of a failed test, or "" if it ran only once."""
    further = [_verdict(folder) for folder in test.glob(f"{PREFIX}*")]
    if not further:
        return ""
    invalid = further.count(Verdict.INVALID)
    failed = f"failed {1 + further.count(Verdict.FAIL)} of {1 + len(further) - invalid}"
    return f"{failed}, {invalid} more invalid" if invalid else failed


def _verdict(folder: Path) -> Verdict:
    try:
        return read_verdict(folder).verdict
    except NoVerdict:
        return Verdict.INVALID
