"""Data that the plugin stores in pytest's stash, for a run or for a test."""

from collections.abc import Callable
from datetime import timedelta
from pathlib import Path
from typing import Protocol

import pytest

from quorate.runs.confirmation import PREFIX
from quorate.runs.junit import INVALID, tolerated
from quorate.runs.test_file import About
from quorate.target.target import Target

RUN = pytest.StashKey[Path]()
"""Folder of a run that tests a cluster."""
BEGAN = pytest.StashKey[bool]()
"""Set when the first test of a run begins."""
UNFIT = pytest.StashKey[Callable[[], str | None]]()
"""Returns why a failed test's lab is unfit for a verdict, or None if it is fit."""
LAB_FAILED = ("blame", "the lab")
"""A section of a report: setup or teardown failed, and not because of the cluster."""
TARGET = pytest.StashKey[Target]()
"""The living cluster of a run."""
EVIDENCE = pytest.StashKey[Callable[[], None]]()
"""Collects the evidence of this moment in the test's folder."""
RUNS_AGAIN = pytest.StashKey[str]()
"""Why a test runs again: it has `failed`, or became invalid in its `setup` or its `call`."""
CONFIRMS = pytest.StashKey[int]()
"""In a further run of a failed test: its number, from 1."""


class Observed(Protocol):
    """A test that is observed and judged. `Trial` implements it."""

    @property
    def real_time(self) -> timedelta:
        """The real time from the settled cluster to the recovered one."""

    @property
    def tolerance(self) -> str:
        """`LIMIT: ` or `ACCEPTED: ` with the reasons, if that is the verdict; else ""."""

    def passed(self) -> None:
        """Judge a test whose body passed. Raises if it fails, or is invalid."""

    def failed(self, error: BaseException) -> bool:
        """Judge a failed test, after its evidence is collected. Raises Invalid for an unfit lab.

        Returns False if the failure is a limit of the stack, or accepted.
        """

    def amend(self, error: BaseException) -> None:
        """Add a failure of the teardown to the verdict."""

    def discard(self) -> None:
        """Delete the record of a test that was skipped before it changed the cluster."""

    def describe(self) -> dict[str, str]:
        """Return the texts for the report by title. One of them is `story`."""

    def draw(self) -> str:
        """Return a drawing for the report as SVG, or "" if there is nothing to draw."""


TRIAL = pytest.StashKey[Observed]()


def folder_of(item: pytest.Item) -> Path:
    """Return the folder of a test in the run's folder, and make it."""
    name = item.nodeid.replace("/", ".").replace("::", ".")
    folder = item.config.stash[RUN] / name
    if CONFIRMS in item.stash:
        folder /= f"{PREFIX}{item.stash[CONFIRMS]}"
    folder.mkdir(parents=True, exist_ok=True)
    return folder


def forget(item: pytest.Item) -> None:
    """Clear the stash, properties and report sections that its last run has left in `item`."""
    item.stash = pytest.Stash()
    item.user_properties.clear()
    item._report_sections.clear()


def about(item: pytest.Item) -> About:
    """Return the id, docstring and marks of `item`, as a run's files keep them."""
    promise = getattr(getattr(item, "obj", None), "__doc__", None) or ""
    marks = dict.fromkeys(mark.name for mark in item.iter_markers())
    return About(id=item.nodeid, promise=promise, marks=tuple(marks))


def is_invalid(report: pytest.TestReport) -> bool:
    """Return whether the test is invalid."""
    return INVALID in getattr(report, "user_properties", [])


def tolerated_as(report: pytest.TestReport) -> str:
    """Return `limit` or `accepted` if that is the test's verdict, else ""."""
    return tolerated(getattr(report, "wasxfail", "")) or ""


def is_lab_failure(report: pytest.TestReport) -> bool:
    """Return whether the lab failed, and not the cluster."""
    return is_invalid(report) or LAB_FAILED in report.sections
