"""The further runs of a failed test (`--confirm`). Each has a folder in that of the test."""

from pathlib import Path

from quorate.judge.judgement import Verdict
from quorate.runs.store import NoVerdict, read_verdict

PREFIX = "confirm-"


def how_often(test: Path) -> str:
    """Return how often the failed test in the folder `test` failed: `failed 1 of 3`, or ""."""
    further_verdicts = [_verdict_or_invalid(folder) for folder in test.glob(f"{PREFIX}*")]
    if not further_verdicts:  # it ran only once
        return ""
    invalid = further_verdicts.count(Verdict.INVALID)
    failed = 1 + further_verdicts.count(Verdict.FAIL)
    valid = 1 + len(further_verdicts) - invalid
    text = f"failed {failed} of {valid}"
    return f"{text}, {invalid} more invalid" if invalid else text


def _verdict_or_invalid(folder: Path) -> Verdict:
    """Return the verdict that is stored in `folder`, or INVALID if none can be read."""
    try:
        return read_verdict(folder).verdict
    except NoVerdict:
        return Verdict.INVALID
