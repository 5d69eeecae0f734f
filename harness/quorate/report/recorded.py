"""What a page needs of a test's record. It is kept beside the record, since reading that is slow.

The stored summary counts only for the very record and the very code that it was made from.
"""

import hashlib
from contextlib import suppress
from functools import cache
from pathlib import Path

from pydantic import BaseModel, ConfigDict, ValidationError

from quorate.errors import LabError
from quorate.files import write_text
from quorate.incident.trial.consoles import last_console_lines
from quorate.judge.judgement import Verdict
from quorate.judge.verdict import judge
from quorate.record.events import Versions
from quorate.record.timeline import Damaged, Record, read
from quorate.report.bars import Lanes
from quorate.report.lanes import lanes
from quorate.report.story import story
from quorate.runs.store import (
    CORRECTED,
    TIMELINE,
    NoVerdict,
    correct,
    read_verdict,
    why_format_unsupported,
)

SUMMARY = "summary.json"
PACKAGE = Path(__file__).parents[1]


class Recorded(BaseModel):
    """The summary of a record. Hundreds of whole records would not fit into memory."""

    model_config = ConfigDict(frozen=True)

    digest: str = ""
    """The SHA-256 of the record."""
    made_by: str = ""
    """The SHA-256 of the code that has summarized it."""
    problem: str = ""
    """Why the record cannot be read."""
    verdict: Verdict | None = None
    """What that code makes of the record; None if nobody has asked."""
    acceleration: str = ""
    lanes: Lanes | None = None
    story: tuple[str, ...] = ()
    versions: dict[str, dict[str, str]] = {}
    """By node."""
    consoles: dict[str, list[str]] = {}
    """The last lines of each guest that does not answer."""


def summary_of(test: Path, *, with_verdict: bool = False) -> Recorded:
    """Return the summary of the record in the folder `test`, and store it if it is new.

    To judge a record takes twice as long as all the rest, so that is done only `with_verdict`.
    """
    digest = _record_digest(test)
    with suppress(OSError, ValidationError):
        stored = Recorded.model_validate_json((test / SUMMARY).read_bytes())
        is_current = (stored.digest, stored.made_by) == (digest, _code_digest())
        if is_current and (stored.verdict or not with_verdict):
            return stored
    if other := why_format_unsupported(test):
        return Recorded(problem=other, digest=digest)
    try:
        record = read(test / TIMELINE)
    except Damaged as damage:
        return Recorded(problem=str(damage), digest=digest)
    return store_summary(test, record, judge(record).verdict if with_verdict else None)


def store_summary(test: Path, record: Record, verdict: Verdict | None) -> Recorded:
    """Store and return the summary of `record`, which is that in the folder `test`."""
    summary = Recorded(
        digest=_record_digest(test),
        made_by=_code_digest(),
        verdict=verdict,
        acceleration=record.opened.acceleration,
        lanes=lanes(record),
        story=tuple(story(record)),
        versions={event.node: event.found for event in record.of(Versions)},
        consoles=last_console_lines(record),
    )
    with suppress(LabError, OSError):  # the run may be another user's
        write_text(test / SUMMARY, summary.model_dump_json() + "\n")
    return summary


def correct_if_outdated(test: Path) -> None:
    """Judge the test in the folder `test` anew, unless its record gives the verdict of its run."""
    if not (test / CORRECTED).exists():
        with suppress(NoVerdict):
            if read_verdict(test).verdict is summary_of(test, with_verdict=True).verdict:
                return
    correct(test)


def _record_digest(test: Path) -> str:
    """Return the SHA-256 of the record in the folder `test`, or "" if it cannot be read."""
    try:
        return hashlib.sha256((test / TIMELINE).read_bytes()).hexdigest()
    except OSError:
        return ""


@cache
def _code_digest() -> str:
    """Return the SHA-256 of Quorate's code. A checkout also changes between two releases."""
    digest = hashlib.sha256()
    for file in sorted([*PACKAGE.rglob("*.py"), *PACKAGE.rglob("*.toml")]):
        digest.update(file.read_bytes())
    return digest.hexdigest()
