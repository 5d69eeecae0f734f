"""Functions and classes of version 0.1.0 that Quorate itself no longer needs."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
from vl_convert import vegalite_to_svg

from quorate.errors import LabError
from quorate.faults.fault import ShellFault
from quorate.faults.trigger import Reported
from quorate.host.checks import Requirement, Verdict
from quorate.judge.judgement import Judgement
from quorate.lab.suspension import check_kvm
from quorate.progress import Reporter
from quorate.record.events import Event, Recovered
from quorate.record.timeline import Record
from quorate.report.allure import complete
from quorate.report.page import write_report
from quorate.runs.results import by_name
from quorate.runs.store import judged_anew, judged_tests

verify = check_kvm
"""Its name in `fixtures.stack.guests`."""


class ClusterSetting(ShellFault):
    """A setting of the whole cluster. A person makes it, and hits no node."""

    disturbs_guests = False
    ends_with_boot = False


@dataclass(frozen=True)
class _Meeting(Reported):
    test: Callable[[Event], bool]

    def met_by(self, event: Event) -> bool:
        return self.test(event)


def reported(met_by: Callable[[Event], bool]) -> Reported:
    """Return how a trigger waits for an event on the record."""
    return _Meeting(met_by)


def judged_again(run: Path) -> Iterator[tuple[str, Judgement]]:
    """Judge each stored test again. The names are those of `store.stored`."""
    return ((name, judged_anew(test)) for name, test in judged_tests(run).items())


def join_pages(runs: Sequence[Path], page: Path) -> None:
    """Write one page for all runs."""
    page.parent.mkdir(parents=True, exist_ok=True)
    write_report(by_name(runs), page)


def write_html(results: Path, target: Path) -> None:
    """Write the page of the run that has these results of Allure."""
    if not any(results.glob("*.json")):
        raise LabError(f"no Allure results in {results}: name the folder `allure` of a run")
    join_pages([results.resolve().parent], target)


def finish_run(run: Path, reporter: Reporter, facts: Mapping[str, str]) -> None:
    """Write the page of a run and print its path. Allure shows `facts` as the environment."""
    if (run / "allure").is_dir():
        complete(run / "allure", facts)
    join_pages([run], run / "report.html")
    reporter.console.print(f"report: {run / 'report.html'}", markup=False)


def draw(spec: Mapping[str, Any]) -> str:
    """Return a Vega-Lite specification as SVG."""
    return vegalite_to_svg(dict(spec))


def report_tool(_tool: Path) -> Requirement:
    """Say that no program is missing for the page."""
    return Requirement("report tool", Verdict.OK, "the page needs none")


def until_broken(config: pytest.Config) -> list[str]:
    """Return the invariants whose first violation ends a test."""
    given: str = config.getoption("--quorate-until-broken") or ""
    return given.replace(",", " ").split()


def recovery_s(record: Record) -> float:
    """Return the seconds from the first fault until the cluster was settled again."""
    if not record.faults or not (recovered := record.of(Recovered)):
        raise LookupError("no fault, or no recovery from it")
    return recovered[-1].at_s - record.faults[0].at_s
