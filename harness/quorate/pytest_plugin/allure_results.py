"""Completes each result of allure-pytest from the folder of its test, just before it is written."""

import time
import uuid
from collections.abc import Generator
from pathlib import Path

import allure_commons
import pytest
from allure_commons import model2

from quorate import lab_time
from quorate.judge.measures.clock import real_s
from quorate.pytest_plugin.stash import CONFIRMS, RUN, about, folder_of
from quorate.pytest_plugin.use import RECORDED
from quorate.report import allure as export, allure_counts
from quorate.runs.junit import tolerated
from quorate.runs.test_file import suite_of

SUFFIXES = {"image/svg+xml": "svg", "text/plain": "txt"}
LONG_MS = 1000


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> Generator[None]:
    """Register a plugin that completes the Allure result of `item` when that is written."""
    if RUN in item.config.stash and item.config.option.allure_report_dir:
        is_recorded = RECORDED & {*getattr(item, "fixturenames", ())}
        _ResultCompleter(item, folder_of(item) if is_recorded else None)
    return (yield)


class _ResultCompleter:
    """An Allure plugin that completes the result of one test, and then unregisters itself."""

    def __init__(self, item: pytest.Item, folder: Path | None) -> None:
        self._item, self._folder = item, folder
        self._began_ms = _now_ms()
        self._confirms = item.stash.get(CONFIRMS, 0)
        allure_commons.plugin_manager.register(self)
        item.config.add_cleanup(self._unregister)

    @allure_commons.hookimpl(tryfirst=True)
    def report_result(self, result: model2.TestResult) -> None:
        """Add the test's title, times, parameters, history id and steps to Allure's `result`."""
        self._unregister()
        if details := result.statusDetails:
            reason = _xfail_reason(details)
            if tolerated(reason):
                details.message = reason
        test = about(self._item)
        result.titlePath = [suite_of(test.id)]
        result.labels.append(model2.Label(allure_counts.RUN, self._item.config.stash[RUN].name))
        result.historyId = allure_counts.history_id(test.id, self._confirms)
        if self._folder is None:
            return
        if not hasattr(getattr(self._item, "obj", None), "__allure_display_name__"):
            result.name = allure_counts.title(test.id)
        result.start, result.stop = self._began_ms, _now_ms()
        values = getattr(getattr(self._item, "callspec", None), "params", {})
        for parameter in result.parameters:
            parameter.value = str(getattr(values.get(parameter.name), "name", parameter.value))
        if self._folder.is_dir():
            export.enrich(result, self._folder, _epoch_converter(), _attach_text)

    @allure_commons.hookimpl(tryfirst=True)
    def report_container(self, container: model2.TestResultContainer) -> None:
        """Leave out the fixtures that say nothing. A dozen of them would stand above the steps."""
        container.befores = [*filter(_is_worth_showing, container.befores)]
        container.afters = [*filter(_is_worth_showing, container.afters)]

    def _unregister(self) -> None:
        """Remove this plugin from Allure, if it is still registered."""
        if allure_commons.plugin_manager.is_registered(self):
            allure_commons.plugin_manager.unregister(self)


def _xfail_reason(details: model2.StatusDetails) -> str:
    """Return the first line of Allure's message in `details`, without the prefix XFAIL."""
    return str(details.message).removeprefix("XFAIL ").partition("\n")[0]


def _is_worth_showing(fixture: model2.ExecutableItem) -> bool:
    """Return whether `fixture` took long, failed, or has steps or attachments."""
    is_long = (fixture.stop or 0) - (fixture.start or 0) >= LONG_MS
    has_failed = fixture.status in ("failed", "broken")
    return is_long or has_failed or bool(fixture.steps or fixture.attachments)


def _attach_text(text: str, name: str, media: str) -> model2.Attachment:
    """Store `text` among Allure's results, and return it as an attachment called `name`."""
    file = f"{uuid.uuid4()}-attachment.{SUFFIXES[media]}"
    allure_commons.plugin_manager.hook.report_attached_data(body=text, file_name=file)
    return model2.Attachment(name=name, source=file, type=media)


def _now_ms() -> int:
    """Return the real time in milliseconds since the epoch."""
    return round(1000 * time.time())


def _epoch_converter() -> export.EpochMs:
    """Return a function that converts a record's lab time to milliseconds since the epoch.

    Both clocks are read once, so that the steps keep their order.
    """
    now_ms, now_s = _now_ms(), lab_time.now_s()
    return lambda record, at_s: now_ms - round(1000 * real_s(record, at_s, now_s))
