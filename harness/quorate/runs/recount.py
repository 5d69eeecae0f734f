"""Gives junit.xml one case for each test that `Counts` has, and no other."""

from pathlib import Path

from lxml import etree

from quorate.files import write_bytes
from quorate.runs.counts import Counts, Unanswered
from quorate.runs.junit import ATTEMPT, NOT_RUN, junit_name
from quorate.runs.test_file import folder_name

TOTALS = {"tests": ".", "failures": "failure", "errors": "error", "skipped": "skipped"}
"""By the attribute of a test suite: what a case must have to count for it."""


def recount(file: Path, counts: Counts) -> None:
    """Join the cases of each test in `file`, and add those that were cut off or did not run.

    Raises:
        LabError: it cannot be written.
    """
    root = etree.fromstring(file.read_bytes())
    suite, cases = next(root.iter("testsuite")), dict[str, etree._Element]()
    for case in suite.findall("testcase"):
        suite.remove(case)
        if case.get("name"):  # an interrupted test has none
            name = folder_name(f"{case.get('classname')}.{case.get('name')}")
            cases[name] = _join_cases(cases[name], case) if name in cases else case
    for test in counts.without_answer():
        _mark_unanswered(cases.setdefault(junit_name(test.test), _new_case(test.test)), test)
    suite.extend(cases.values())
    for total, part in TOTALS.items():
        counted_cases = [case for case in cases.values() if case.find(part) is not None]
        suite.set(total, str(len(counted_cases)))
    write_bytes(file, etree.tostring(root, encoding="utf-8", xml_declaration=True))


def _join_cases(earlier: etree._Element, later: etree._Element) -> etree._Element:
    """Return one case for an invalid attempt and the next, or for a failure and its teardown."""
    if (skipped := earlier.find("skipped")) is not None:
        later.extend(earlier.findall(ATTEMPT))
        message, seconds = skipped.get("message", ""), earlier.get("time", "0")
        attempt = etree.SubElement(later, ATTEMPT, message=message, type="INVALID", time=seconds)
        attempt.extend(earlier.findall("properties"))
        return later
    earlier.set("time", f"{sum(float(case.get('time', 0)) for case in (earlier, later)):.3f}")
    for error in later.findall("error"):
        error.tag = "system-err"
        error.attrib.clear()
        earlier.append(error)
    return earlier


def _new_case(test: str) -> etree._Element:
    """Return an empty `testcase` element for the test with the id `test`."""
    function, bracket, parameters = test.partition("[")
    *place, name = function.replace(".py::", "::", 1).replace("/", ".").split("::")
    name += bracket + parameters
    return etree.Element("testcase", classname=".".join(place), name=name, time="0")


def _mark_unanswered(case: etree._Element, test: Unanswered) -> None:
    """Mark `case` as not run or invalid, as `test` says, unless it has an error or a failure."""
    if case.find("error") is None and case.find("failure") is None:
        for skipped in case.findall("skipped"):
            case.remove(skipped)
        message = "".join(filter(str.isprintable, test.message))  # XML has no control characters
        etree.SubElement(case, "skipped" if test.outcome == NOT_RUN else "error", message=message)
