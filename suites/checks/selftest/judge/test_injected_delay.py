"""A delay that the test has injected belongs to its limit, as far as the agent has logged it."""

import subprocess

import pytest
from quorate.faults.operations import SCRIPT
from quorate.judge.breaches import tolerated_s
from quorate.judge.objectives import measured
from quorate.plan.load import load
from quorate.plan.timers import Timers
from quorate.record.events import FaultInjecting, FaultStep, KnownGap, Opened, OutageObjective
from quorate.record.power import Stretch
from quorate.record.rules import promises
from quorate.record.timeline import Record

from suites.checks.selftest.doctored import at, edited, honest, logging


def delayed(*logged_s, kind="power_off", timeout_s=60):
    """web answers again after 29 s, and alpha is fenced after 9.1 s."""
    script = f'logger() {{ echo "$2:$3"; }}\n{SCRIPT}delay 0'
    logged = subprocess.check_output(["sh", "-c", script], input="action=reboot", text=True)
    timers = Timers(token_s=3, consensus_s=3.6, stonith_timeout_s=timeout_s)
    topology = load().topology.model_copy(update={"timers": timers})
    record = edited(honest(), Opened, lambda _: {"topology": topology})
    record = edited(record, FaultInjecting, lambda _: {"form": {"kind": kind}})
    record = edited(record, FaultStep, lambda _: {"at_s": at(2)}, step="lifted")
    for after_s, line in zip(logged_s, logged.splitlines() * 2, strict=False):
        record = logging(record, "bravo", after_s, *line.split(":"), priority=5)
    return record


def result(record, name="fence_retry.hit", service="reads", limit_s=25):
    limits = {"longest_s": limit_s, "further": 1, "further_s": 5}
    own = OutageObjective(at_s=at(-1), name=name, guest="web", service=service, **limits)
    return next(o for o in measured(Record([*record.events, own])) if o.facts["objective"] == name)


@pytest.mark.parametrize(
    ("case", "limit_s"),
    [
        (delayed, 25),
        (lambda: delayed(1, 8), 25),
        (lambda: delayed(1, 8, timeout_s=4), 30),
        (lambda: delayed(1, 8, 15, 25, timeout_s=4), 30),
        (lambda: delayed(1, 9.5, timeout_s=4), 31.5),
        (lambda: delayed(4, 8, kind="frozen_node"), 31),
        (lambda: delayed(kind="frozen_node"), 25),
    ],
    ids=["none", "usual", "longer", "after the fencing", "late line", "freeze", "only a freeze"],
)
def test_the_limit_grows_by_what_it_does_not_hold_yet(case, limit_s):
    found, plain = result(case()), result(honest())
    assert (found.limit, found.met) == (pytest.approx(limit_s, abs=0.2), limit_s > 25)
    assert (found.value, found.until_s) == pytest.approx((plain.value, plain.until_s))


@pytest.mark.parametrize(
    ("name", "service", "grows"),
    [
        ("fence_retry.bystander", "writes", True),
        ("fence_retry.bystander", "reads", False),
        ("unaffected", "writes", False),
    ],
)
def test_only_what_waits_for_the_fencing_gets_the_delay(name, service, grows):
    assert (result(delayed(1, 8, timeout_s=4), name, service).limit > 25) is grows


def test_a_known_cause_gets_no_credit_for_the_injected_delay():
    gap = KnownGap(at_s=at(-1), rule="limit.reads", why="so", remedy="none", lengthens="stop")
    record = Record([*delayed(1, 8, timeout_s=4).events, gap])
    late = promises.reads("web", (at(0), at(29)), 29, 20, objective="fence_retry.hit")
    assert tolerated_s(record, late, Stretch(at(1), at(21))) == pytest.approx(15, abs=0.2)
