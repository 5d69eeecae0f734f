"""A fault that nobody lifts ends by itself, in a process of the target."""

import json
import os
import signal
from pathlib import Path

import pytest
from quorate.errors import LabError
from quorate.faults.expiry import Expiry, expire, in_place
from quorate.faults.fault import EXPIRY
from quorate.faults.power import PowerOff

from suites.checks.selftest.fakes import FakeProcess


@pytest.fixture
def fault(target):
    return PowerOff(target.plan.data_nodes[0])


def order_of(process):
    """The file that the command of the process reads."""
    name, order = process.command
    assert name == "expire"
    return Path(order)


def test_the_order_is_there_before_its_process(target, fault):
    Expiry(target, fault)
    [process] = target.later
    assert process.after == EXPIRY
    assert order_of(process).parent == target.folder / "expiries"
    assert json.loads(order_of(process).read_text()) == {"kind": "power_off", "node": "alpha"}


def test_a_lifted_fault_needs_no_expiry(target, fault, monkeypatch):
    def end(group, number):
        assert (group, number) == (FakeProcess.pid, signal.SIGKILL)
        if process.ended:
            raise ProcessLookupError
        process.ended.append("kill")

    monkeypatch.setattr(os, "killpg", end)
    promise = Expiry(target, fault)
    [process] = target.later
    promise.cancel()
    promise.cancel()
    assert process.ended[:2] == ["kill", "wait"]
    assert not order_of(process).exists()


@pytest.mark.parametrize("content", ["", "{", "[]", '{"kind": "power_off", "node": "delta"}'])
def test_an_order_that_cannot_be_read_is_named(target, content):
    folder = target.folder / "expiries"
    folder.mkdir()
    (folder / "1.json").write_text(content)
    with pytest.raises(LabError, match=r"expiries/1\.json: no fault of this lab; undo it by hand"):
        in_place(target.folder, target.plan)


def test_two_faults_have_two_orders(target, fault):
    Expiry(target, fault)
    Expiry(target, fault)
    one, other = map(order_of, target.later)
    assert one != other


def test_the_fault_is_lifted_when_its_time_is_over(target, fault, capsys):
    fault.inject(target)
    Expiry(target, fault)
    order = order_of(target.later[0])
    expire(order, target)
    assert not fault.bites(target)
    assert not order.exists()
    assert capsys.readouterr().out.splitlines() == [
        "not reverted within 1800 s: power cut of alpha",
        "reverted: power cut of alpha",
    ]
