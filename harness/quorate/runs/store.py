"""The judged tests of a run: each has a folder with its record and its verdict."""

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from functools import cache
from itertools import chain
from pathlib import Path
from typing import Any

from pydantic import ValidationError

from quorate.errors import InputError, Invalid, LabError, one_line
from quorate.files import write_text
from quorate.judge.judgement import Judgement, Verdict
from quorate.judge.verdict import judge_file, unjudged
from quorate.progress import reporter
from quorate.record.events import FORMATS
from quorate.record.rules.first_wording import first_wording
from quorate.risks.risk import Risk, never_accepted
from quorate.runs import test_file
from quorate.runs.junit import durations
from quorate.runs.old_verdicts import read_judgement
from quorate.runs.run_folder import FACTS, interruption, read_values, unfinished

VERDICT = "verdict.json"
WHOLE = "judgement.json"
"""The verdict as objects, if verdict.json has the sentences of version 0.1.0."""
CORRECTED = "corrected.json"
"""The verdict that counts, if the record gives another one than the run has stored."""
WITH_GAPS = re.compile(rb'"gaps": ?\[\s*[{"]|"gap_closed"')
"""In a verdict up to version 0.8.0 that called a broken promise a pass, or a kept one a failure."""
TIMELINE = "timeline.jsonl"
FORMAT = re.compile(rb'"format": ?(\d+)')
"""In the first line of a record. The first format has no number, but names a source there."""
FIGURES = ("verdict", "reads", "connections", "echoes", "writes", "acknowledged")
"""What a verdict of an earlier release has in common with one of this release."""


class NoVerdict(Invalid):
    """A stored verdict is missing or damaged; the message is one line."""


def judged_tests(run: Path) -> dict[str, Path]:
    """Return the folder of each judged test, by the test's id.

    A test is judged if it has a verdict or a record for one, or was observed according to
    junit.xml: its files may be deleted, or belong to another user. The folder of a single test is
    not a run, although the invalid attempts below it look like tests.
    """
    if any((run / name).is_file() for name in (TIMELINE, VERDICT)):
        return {}
    files = chain(run.glob(f"*/{TIMELINE}"), run.glob(f"*/{VERDICT}"))
    by_id: dict[str, Path] = {}
    folders = {file.parent for file in files}
    for folder in sorted(folders):
        if not (folder / VERDICT).exists() and not _is_trial(folder):
            continue
        name = test_file.read(folder).id
        by_id[folder.name if name in by_id else name] = folder  # a copied folder hides no other
    gone = (case.test for case in durations(run) if case.test not in by_id)
    by_id |= {test: run / test_file.folder_name(test) for test in gone}
    return dict(sorted(by_id.items(), key=lambda test: test[1]))


def write_verdict(test: Path, judgement: Judgement, name: str = VERDICT) -> None:
    """Store a judgement in its test's folder."""
    write_text(test / name, json.dumps(as_stored(judgement), indent=1, ensure_ascii=False) + "\n")


def as_stored(judgement: Judgement) -> dict[str, Any]:
    """Return a judgement for JSON. `unfit` has its doubts as sentences, as in version 0.1.0."""
    return judgement.model_dump(mode="json") | {"unfit": [*map(first_wording, judgement.doubts)]}


def read_verdict(test: Path) -> Judgement:
    """Return the verdict that counts for a test. An old one that excused a harm is judged anew.

    Raises:
        NoVerdict: there is none, or it is damaged.
    """
    if (test / CORRECTED).exists():
        return _read_corrected(test)
    judged = _read_original(test)
    is_stale = judged.format < 10 and (
        judged.differing or WITH_GAPS.search(_original_verdict_file(test).read_bytes())
    )
    if not is_stale:
        return judged
    _announce_correction(test.parent)
    return correct(test, always=True) or judged


def _read_corrected(test: Path) -> Judgement:
    """Return the corrected verdict. If its file is damaged, the record gives it again."""
    try:
        return _read_verdict_file(test / CORRECTED)
    except NoVerdict as damage:
        if judged := correct(test):
            return judged
        raise NoVerdict(f"{CORRECTED}: {damage}; the record cannot be judged anew") from None


@cache
def _announce_correction(run: Path) -> None:
    """Say once for each `run` that it is judged anew, since a long history takes a while."""
    reporter.say(f"judging the run {run.name} anew, since it is of an earlier release")


def correct(test: Path, *, always: bool = False) -> Judgement | None:
    """Judge the folder `test` anew. Store corrected.json if the verdict differs, or `always`.

    Returns None if the record cannot be judged. The run's verdict then stands.
    """
    now = judged_anew(test)
    if why_format_unsupported(test) or any(doubt.is_of("damaged") for doubt in now.doubts):
        return None
    with suppress(NoVerdict, LabError, OSError):  # the run may be another user's
        if always or (test / CORRECTED).exists() or _read_original(test).verdict is not now.verdict:
            write_verdict(test, now, CORRECTED)
    return now


def _original_verdict_file(test: Path) -> Path:
    """Return the file in the folder `test` with the verdict that the run itself has stored."""
    return test / (WHOLE if (test / WHOLE).exists() else VERDICT)


def _read_original(test: Path) -> Judgement:
    """Return the verdict that the run itself has stored in `test`, without any correction."""
    return _read_verdict_file(_original_verdict_file(test))


def _read_verdict_file(file: Path) -> Judgement:
    """Return the verdict in `file`. Raise NoVerdict if the file is missing or damaged."""
    test = file.parent
    try:
        return _with_fault_time(read_judgement(file.read_bytes()), test)
    except FileNotFoundError:
        raise NoVerdict(f"no verdict was stored{_interruption_suffix(test)}") from None
    except OSError as error:
        raise NoVerdict(f"the stored verdict is damaged: {error.strerror}") from None
    except ValidationError as error:
        first = error.errors(include_url=False, include_context=False)[0]
        key = ".".join(map(str, first["loc"]))
        why = f"{key + ': ' if key else ''}{first['msg']}"
        raise NoVerdict(f"the stored verdict is damaged: {one_line(why)}") from None


def _interruption_suffix(test: Path) -> str:
    """Return the end of a sentence that says that the run ended in `test`; else ""."""
    with suppress(InputError):
        facts = read_values(test.parent / FACTS)
        if test.name in map(test_file.folder_name, unfinished(facts)):
            return f": in this test the run {interruption(facts)}"
    return ""


def _with_fault_time(judged: Judgement, test: Path) -> Judgement:
    """Return `judged` with the time of the first fault, which version 0.2.0 did not store."""
    if judged.format >= 4 and judged.fault_s is None and (judged.reasons or judged.breaches):
        with suppress(OSError, ValueError, KeyError), (test / TIMELINE).open("rb") as lines:
            for line in lines:
                if b'"kind":"fault_injecting"' in line:
                    return judged.model_copy(update={"fault_s": float(json.loads(line)["at_s"])})
    return judged


def stored(run: Path) -> dict[str, Judgement]:
    """Return the stored verdict of each judged test of `run`, by the test's id.

    A test whose verdict is missing or damaged is invalid: it may have been killed.
    """
    verdicts = {}
    for name, test in judged_tests(run).items():
        try:
            verdicts[name] = read_verdict(test)
        except NoVerdict as error:
            verdicts[name] = unjudged(str(error))
    return verdicts


def _is_trial(test: Path) -> bool:
    """Return whether the test's record is one for the judge: it begins with `opened`.

    A test that only looks at the cluster has a record without it.
    """
    first = _first_record_line(test)
    return first is None or b'"opened"' in first


def judged_anew(test: Path, risks: Sequence[Risk] = ()) -> Judgement:
    """Judge the record in a test's folder, with further accepted `risks`.

    A damaged record is invalid. So is a test in which the run ended, unless it shows a harm that
    nobody can accept. Of a format that the judge does not read, the stored verdict stands.
    """
    if not (other := why_format_unsupported(test)):
        judged = judge_file(test / TIMELINE, risks)
        harms = (breach for breach in judged.breaches if never_accepted(breach.finding.rule))
        is_sure = any(harm.verdict is Verdict.FAIL for harm in harms)
        cut_off = "" if is_sure or (test / VERDICT).exists() else _interruption_suffix(test)
        return unjudged(f"no verdict was stored{cut_off}") if cut_off else judged
    try:
        return _read_original(test)
    except NoVerdict as missing:
        return unjudged(f"{missing}; {other}")


def why_format_unsupported(test: Path) -> str:
    """Return why the judge does not read the format of a test's record, or ""."""
    first = _first_record_line(test) or b""
    if stated := FORMAT.search(first):
        number = int(stated[1])
    else:
        number = 1 if b'"source"' in first else FORMATS[-1]
    if number in FORMATS:
        return ""
    age = "an older" if number < FORMATS[0] else "a newer"
    return f"the record was written by {age} version (format {number})"


def _first_record_line(test: Path) -> bytes | None:
    """Return the first line of a test's record, or None if it cannot be read."""
    try:
        with (test / TIMELINE).open("rb") as record:
            return record.readline()
    except OSError:
        return None


def changes(test: Path, now: Judgement) -> list[str]:
    """Return the differences between the stored verdict of a test and a new one, one line each."""
    try:
        return differences(_read_original(test), now)
    except NoVerdict as missing:
        return [str(missing)]


def differences(before: Judgement, now: Judgement) -> list[str]:
    """Return a line for each key that differs between two judgements, as `losses.web.redis`."""
    is_of_earlier_release = (
        before.format != now.format or "new_lines" in now.model_fields_set - before.model_fields_set
    )
    keys = {*FIGURES} if is_of_earlier_release else None
    old, new = (judged.model_dump(mode="json", include=keys) for judged in (before, now))
    return [f"{key}: was {was}, is {value}" for key, was, value in differing(old, new)]


def differing(
    before: Mapping[str, Any], now: Mapping[str, Any], within: str = ""
) -> Iterator[tuple[str, str, str]]:
    """Yield each key of nested mappings whose values differ, with both values as text."""
    for key in dict.fromkeys((*before, *now)):
        old, new = before.get(key), now.get(key)
        if isinstance(old, Mapping) and isinstance(new, Mapping):
            yield from differing(old, new, f"{within}{key}.")
        elif old != new:
            yield f"{within}{key}", _format_value(old), _format_value(new)


def _format_value(value: object) -> str:
    """Return `value` as a line of differences shows it: text, JSON, or "nothing" for None."""
    if value is None:
        return "nothing"
    return value if isinstance(value, str) else json.dumps(value, ensure_ascii=False)
