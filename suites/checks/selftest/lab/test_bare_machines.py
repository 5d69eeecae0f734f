"""The separate lab of `bare_machines` has a clock of its own, beside the lab of the run."""

from contextlib import contextmanager
from types import SimpleNamespace

import pytest
from quorate import lab_time
from quorate.clock.page import Page, Setting
from quorate.errors import LabError
from quorate.fixtures import lab as fixtures
from quorate.host import speed
from quorate.lab.images import image
from quorate.runs.run_folder import milestones


@pytest.fixture
def bare_lab(lab, plan, monkeypatch):
    """The fixture `bare_machines` as a context manager, on a machine that emulates slowly."""
    options = SimpleNamespace(state=lab.state, accel="auto", priority=False)
    monkeypatch.setattr("quorate.pytest_plugin.settings.settings", lambda _: options)
    monkeypatch.setattr("quorate.lab.lab.Lab", lambda *_, **__: lab)
    monkeypatch.setattr(image, "for_nodes", lambda *_: "image with Python")
    monkeypatch.setattr(speed, "measure_slowness", {"image with Python": 2.0}.__getitem__)
    monkeypatch.setattr(milestones, "facts", {})
    monkeypatch.setattr(lab_time, "_source", lab_time.Steady(1.0))
    return contextmanager(fixtures.bare_machines.__wrapped__)(plan, SimpleNamespace(stash={}))


@pytest.fixture
def of_the_run(tmp_path, monkeypatch):
    """The clock of the lab in which the other tests run."""
    Page.create(tmp_path / "other-clock", 1000.0, Setting(0.07))
    page = Page(tmp_path / "other-clock")
    monkeypatch.setattr(lab_time, "_source", page)
    return page


def test_emulated_nodes_do_not_run_in_real_time(bare_lab):
    with bare_lab:
        assert lab_time.source().setting == Setting(0.1, quick_rate=0.2)


def test_later_tests_follow_the_clock_of_their_lab_again(bare_lab, of_the_run):
    with bare_lab:
        assert lab_time.source() is not of_the_run
    assert lab_time.source() is of_the_run


def test_they_do_so_too_if_the_bare_nodes_do_not_boot(bare_lab, of_the_run, monkeypatch):
    def fail(*_):
        raise LabError("no boot")

    monkeypatch.setattr("quorate.lab.lab.start_fence_device", fail)
    with pytest.raises(LabError, match="no boot"), bare_lab:
        pass
    assert lab_time.source() is of_the_run
