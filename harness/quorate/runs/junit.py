"""Pytest's junit.xml: how long tests took, and the results of those that nobody judged."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from functools import lru_cache
from pathlib import Path
from typing import NamedTuple

from lxml import etree

from quorate.errors import InputError
from quorate.files import write_bytes
from quorate.judge.judgement import Judgement, Verdict
from quorate.judge.verdict import unjudged
from quorate.record.finding import Finding
from quorate.runs.result_file import result_files
from quorate.runs.test_file import folder_name, read, read_selection
from quorate.text import counted

INVALID = ("verdict", "invalid")
"""Property of an invalid test."""
PREFIX = "INVALID: "
"""What the reason of an invalid test begins with."""
OF_PYTEST_FAIL = "Failed: "
"""What pytest puts before the message of `pytest.fail`. The pages name the verdict themselves."""
CLUSTER_S = "cluster_s"
"""Property of an observed test: the seconds from the settled cluster to the observation's end."""
ATTEMPT = "rerunError"
"""In the case of a test: an invalid attempt, after which it ran again."""
NOT_RUN = "not run"
"""The outcome of a selected test that the run did not reach. Its message begins with it."""
SLOWEST = 10


@dataclass(frozen=True)
class Case:
    """A test as pytest reports it."""

    test: str
    """Its id, or the name of its folder in a run of an earlier release."""
    whole_s: float
    """With its setup and its teardown."""
    cluster_s: float | None = None
    """None if nobody observed the cluster during the test, so that it has no record to judge."""
    result: Judgement | None = None
    """Pytest's result; None if it was skipped."""
    runs_again: bool = False
    """Whether it was invalid, and was to run again."""
    skipped: str = ""
    """Why it was skipped."""
    judged_in: str = ""
    """The name of the test whose fault has served it too."""

    @property
    def harness_s(self) -> float:
        """The harness's own part: restoring the checkpoint, starting observers, judging."""
        return 0.0 if self.cluster_s is None else max(0.0, self.whole_s - self.cluster_s)


def cases(run: Path) -> list[Case]:
    """Return the tests in a run's junit.xml, in the order of the run.

    A test that was invalid and ran again is there once for each time. A run that was killed has no
    such file. Then these are the tests that a gate or a night has noted as ended.

    Raises:
        InputError: the file is damaged.
    """
    file = run / "junit.xml"
    try:
        return (
            [*_parse_cached(run.absolute(), file.read_bytes())]
            if file.exists()
            else _noted_cases(run)
        )
    except (etree.XMLSyntaxError, ValueError, OSError) as error:
        raise InputError(f"{file}: damaged: {error}; delete it to see the verdicts") from None


def _noted_cases(run: Path) -> list[Case]:
    """Return the ended tests of a killed `run` that have no verdict in a folder of their own."""
    return [
        Case(
            file.test, 0, result=file.pytest_result, skipped=file.skipped, judged_in=file.judged_in
        )
        for _, file in result_files(run)
        if file.has_ended and not file.was_observed
    ]


@lru_cache(maxsize=2)
def _parse_cached(run: Path, content: bytes) -> list[Case]:
    """Return the tests in `content`, which is the junit.xml of `run`.

    The verdicts, the durations and the skipped tests of a run each need this, so it is cached.
    """
    return _join_teardowns(_parse_cases(content, _test_ids(run)))


class Outline(NamedTuple):
    """The tests in a junit.xml, each by its `junit_name`."""

    with_result: set[str]
    """Those that may have a valid result."""
    skipped: set[str]


def outline(run: Path) -> Outline:
    """Return only the names of the tests in the junit.xml of `run`, much sooner than `cases`.

    A missing or damaged file has none.
    """
    tests = Outline(set(), set())
    try:
        tree = etree.fromstring((run / "junit.xml").read_bytes())
    except etree.XMLSyntaxError, OSError:
        return tests
    for case in tree.iterfind(".//testcase[@name]"):
        name = folder_name(f"{case.get('classname')}.{case.get('name')}")
        skip = case.find("skipped")
        if skip is None or tolerated(_first_message_line(skip)) or case.find("failure") is not None:
            tests.with_result.add(name)
        elif not _first_message_line(skip).startswith(f"{NOT_RUN.upper()}: "):
            tests.skipped.add(name)
    return tests


def durations(run: Path) -> list[Case]:
    """Return a run's observed tests, in the order of the run.

    Raises:
        InputError: junit.xml is damaged.
    """
    return [case for case in cases(run) if case.cluster_s is not None]


def summary(observed: Iterable[Case]) -> Iterator[str]:
    """Yield the lines on the durations of the `observed` tests: the sum, and the slowest."""
    ordered = sorted(observed, key=lambda case: case.whole_s, reverse=True)
    whole_s = sum(case.whole_s for case in ordered)
    if not whole_s:
        return
    share = sum(case.harness_s for case in ordered) / whole_s
    tests = len({case.test for case in ordered})  # an invalid one runs again
    in_all = f"{counted(tests, 'test')} in {whole_s:.0f} s"
    yield f"{in_all}, the harness's own share {share:.0%}; slowest:"
    for case in ordered[:SLOWEST]:
        of_harness = f"the harness {case.harness_s:.0f} s"
        yield f"  {case.whole_s:.0f} s, of which {of_harness}: {case.test}"


def correct(file: Path, statements: Mapping[str, str] | None = None) -> None:
    """Rewrite the messages in the junit.xml `file`, so that each is only the reason.

    A failed test gets its text of `statements`, which are by the test's id. pytest puts
    `failed on setup with "…"` around the reason of an invalid test.
    """
    tree = etree.fromstring(file.read_bytes())  # lxml would take a path for a URL
    by_name = {junit_name(test): text for test, text in (statements or {}).items()}
    for case in tree.iterfind(".//testcase[failure]"):
        name, failure = f"{case.get('classname')}.{case.get('name')}", case.findall("failure")[0]
        if statement := by_name.get(folder_name(name)):
            failure.set("message", statement)
    for error in tree.iterfind(".//error"):
        if (reason := error.text or "").startswith(PREFIX):
            error.set("message", reason.splitlines()[0])
    write_bytes(file, etree.tostring(tree, encoding="utf-8", xml_declaration=True))


def tolerated(reason: str) -> Verdict | None:
    """Return LIMIT or ACCEPTED if the `reason` of a skip begins with that word, else None.

    Such a test is an xfail, which JUnit calls skipped.
    """
    word = reason.partition(": ")[0]
    return Verdict(word.lower()) if word in ("LIMIT", "ACCEPTED") else None


def _join_teardowns(written: Iterable[Case]) -> list[Case]:
    """Join the two cases that pytest writes for a test that failed before its teardown did."""
    joined: list[Case] = []
    for case in written:
        last = joined[-1] if joined else None
        if last and last.test == case.test and not last.runs_again:
            joined[-1] = replace(last, whole_s=last.whole_s + case.whole_s)
        else:
            joined.append(case)
    return joined


def _parse_cases(content: bytes, ids: Mapping[str, str]) -> Iterator[Case]:
    """Yield a case for each attempt in the junit.xml `content`. `ids` is from `_test_ids`."""
    # For a test that was interrupted, pytest writes a case without a name and without a failure.
    for case in etree.fromstring(content).iterfind(".//testcase[@name]"):
        name = f"{case.get('classname')}.{case.get('name')}"
        unknown = folder_name(f"{case.get('classname')}.py.{case.get('name')}")
        test = ids.get(folder_name(name), unknown)
        for attempt in case.iterfind(ATTEMPT):
            result = unjudged(_first_message_line(attempt))
            yield Case(test, *_times_s(attempt), result, runs_again=True)
        properties = _properties(case)
        # The test of a lost worker has no teardown, in which pytest would write its properties.
        was_lost = any(
            element.get("message", "").startswith(PREFIX) for element in case.iter("skipped")
        )
        invalid = was_lost or INVALID in properties.items()
        skip = "".join(map(_first_message_line, case.iterfind("skipped")))
        if skip.startswith(f"{NOT_RUN.upper()}: "):
            continue
        yield Case(
            test,
            *_times_s(case),
            result=_pytest_result(case, invalid=invalid),
            runs_again=invalid and case.find("skipped") is not None,
            skipped="" if tolerated(skip) else skip,
            judged_in=properties.get("judged_in") or "",
        )


def _properties(case: etree._Element) -> dict[str | None, str | None]:
    """Return the properties of the element `case`, by their names."""
    return {
        element.get("name"): element.get("value")
        for element in case.iterfind("properties/property")
    }


def _times_s(case: etree._Element) -> tuple[float, float | None]:
    """Return the seconds of `case` in all, and those in which the cluster was observed."""
    cluster_s = _properties(case).get(CLUSTER_S)
    return float(case.get("time") or 0), None if cluster_s is None else float(cluster_s)


def _test_ids(run: Path) -> dict[str, str]:
    """Return the id of each test of a run, by its class and name in junit.xml.

    There, the file of a test has no suffix: `suites.failover.test_move.test_guest_moves[web]`.
    """
    selection = read_selection(run)
    tests = [test.id for test in selection.selected] if selection else []
    known = {*map(folder_name, tests)}
    tests += (
        read(folder).id for folder in run.iterdir() if folder.name not in known and folder.is_dir()
    )
    return {junit_name(test): test for test in tests}


def junit_name(test: str) -> str:
    """Return the class and the name that `test` has in junit.xml, joined by a dot."""
    return folder_name(test).replace(".py.", ".", 1)


def _pytest_result(case: etree._Element, *, invalid: bool) -> Judgement | None:
    """Return pytest's result in the element `case` as a judgement; None for a skipped test."""
    if (failure := case.find("failure")) is not None:
        reason = _first_message_line(failure).removeprefix(OF_PYTEST_FAIL)
        why = Finding(rule="expected", facts={"reason": reason})
        return Judgement(verdict=Verdict.FAIL, broken=(why,))
    if (error := case.find("error")) is not None:
        return unjudged(_first_message_line(error))
    if (skipped := case.find("skipped")) is None:
        return Judgement(verdict=Verdict.PASS)
    if verdict := tolerated(_first_message_line(skipped)):
        return Judgement(verdict=verdict)
    return unjudged(_first_message_line(skipped)) if invalid else None


def _first_message_line(problem: etree._Element) -> str:
    """Return the first line of the message of `problem`: a failure, an error or a skip."""
    return (problem.get("message") or "no reason").splitlines()[0].removeprefix(PREFIX)
