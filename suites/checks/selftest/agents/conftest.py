"""Fixtures for agents of two nodes on loopback addresses."""

from copy import deepcopy
from functools import partial

import pytest
from quorate.observe.agent_udp import UdpTransport
from quorate.observe.agents import NodeAgents
from quorate.observe.clock import Clock
from quorate.plan.plan import Plan
from quorate.plan.strict_yaml import checked
from quorate.record.timeline import Timeline

from suites.checks.selftest.agents.nodes import ENDED, STARTED, TIME, AgentShell, clock_line
from suites.checks.selftest.plans import SHIPPED


@pytest.fixture(autouse=True)
def readings(monkeypatch):
    """Results of clock measurements by the time that the node answers.

    Other times have the default result.
    """
    known: dict[str, Clock] = {}

    def read_clock(ask):
        answer = ask()
        return known.get(f"{answer:.0f}", Clock(answer - 100.0, 0.25, 100.0))

    monkeypatch.setattr("quorate.observe.clock.read_clock", read_clock)
    return known


@pytest.fixture
def shell():
    shell = AgentShell()
    for name in ("alpha", "bravo"):
        shell.answer(TIME, clock_line(name), on=name)
        shell.answer(STARTED, clock_line(name, suffix="started"), on=name)
    shell.answer(ENDED, "nothing\n")
    return shell


@pytest.fixture
def lab(lab):
    """A lab whose management network is on loopback, where every address exists."""
    raw = deepcopy(SHIPPED)
    raw["networks"]["mgmt"] = "127.77.0.0/24"
    for number, node in enumerate(raw["nodes"].values(), 11):
        node["addresses"]["mgmt"] = f"127.77.0.{number}"
    lab.plan = checked(raw, Plan, source="loopback")
    return lab


@pytest.fixture
def timeline():
    return Timeline()


@pytest.fixture
def agents(lab, timeline):
    agents = NodeAgents(lab, timeline, partial(UdpTransport, port=0))
    yield agents
    agents.stop()


@pytest.fixture
def alpha(lab):
    return lab.plan.nodes["alpha"]
