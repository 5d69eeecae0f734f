"""A page of a clock, which the test itself or a real pacer writes."""

import subprocess
import sys

import pytest
from quorate import lab_time
from quorate.clock.page import Page, Setting


@pytest.fixture
def file(tmp_path, monkeypatch):
    monkeypatch.setattr(lab_time, "_source", lab_time.source())  # restores it
    Page.create(tmp_path / "clock", 100.0, Setting(0.25))
    return tmp_path / "clock"


@pytest.fixture
def page(file):
    return Page(file)


@pytest.fixture
def pacer(file, page):
    """A real pacer, whose clock this process follows."""
    with subprocess.Popen([sys.executable, "-m", "quorate.clock.pacer", file]) as process:
        lab_time.follow(page)
        try:
            lab_time.sleep(0.01)
            yield process
        finally:
            process.kill()
