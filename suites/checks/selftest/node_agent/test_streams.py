"""What DRBD and libvirt report is passed on line by line."""

import os

import pytest
from quorate.observe import node_agent

from suites.checks.selftest.node_agent.agent import others, tool


def test_what_drbd_and_libvirt_report_is_passed_on_line_by_line(agent, tmp_path):
    tool(tmp_path, "drbdsetup", "exists resource name:web role:Secondary suspended:no", "exists -")
    tool(tmp_path, "virsh", "event 'lifecycle' for domain 'web': Started Booted")
    assert others(agent(tmp_path), 3) == [
        "domain=event 'lifecycle' for domain 'web': Started Booted",
        "drbd=exists -",
        "drbd=exists resource name:web role:Secondary suspended:no",
    ]


def test_the_end_of_a_stream_is_reported_and_it_is_opened_again(agent, tmp_path):
    tool(tmp_path, "drbdsetup", "exists -", then="exit 1")
    lines = agent(tmp_path, reopen="2.0")
    assert others(lines, 3) == ["drbd=exists -", "ended=domain", "ended=drbd"]
    assert others(lines, 5) == [
        *("drbd=exists -", "ended=domain", "ended=drbd"),
        *("opened=domain", "opened=drbd"),
    ]


class Ended(Exception):
    """The agent itself never ends."""


def test_streams_begin_once_when_the_first_look_is_printed(monkeypatch):
    """A test waits for that look, and virsh takes an emulated node's processor for long."""
    done: list[str] = []
    rounds = iter(range(2))

    class FakeOutput:
        def __init__(self, *_):
            pass

        def write(self, fact, _):
            done.append(fact)

    class FakeGuests:
        def sample(self):
            return f"runs=web/{len(done)}"

        def served(self):
            return "web/7:1.5+0.5"

    class FakeStream:
        def __init__(self, name, _):
            self.name = name
            done.append(name)

    def listen(*_):
        if next(rounds, None) is None:
            raise Ended

    monkeypatch.setattr(node_agent, "Output", FakeOutput)
    monkeypatch.setattr(node_agent, "Guests", FakeGuests)
    monkeypatch.setattr(node_agent, "Stream", FakeStream)
    monkeypatch.setattr(node_agent, "listen", listen)
    monkeypatch.setattr(node_agent, "read", lambda _: "MemAvailable: 2048 kB")
    monkeypatch.setattr(node_agent, "calculation_ms", lambda: 1.5)
    with pytest.raises(Ended):
        node_agent.main("127.0.0.1", "9")
    load = "served=web/7:1.5+0.5 free=2 waited=0.000+0.000+0.000 calculation=1.500"
    looks = [f"runs=web/{number} primary= {load}" for number in (0, 3, 4)]
    assert done == [looks[0], "drbd", "domain", *looks[1:]]


@pytest.fixture
def stream():
    """A stream of which one holds the other end."""
    stream = node_agent.Stream("name", ("/nowhere/command",))
    os.close(stream.handle)
    stream.handle, end = os.pipe()
    yield stream, end
    os.close(stream.handle)


def test_a_line_that_comes_in_parts_is_whole_when_it_is_passed_on(stream):
    source, end = stream
    os.write(end, b"one\ntw")
    assert source.lines() == ["one"]
    os.write(end, b"o\n\n")
    assert source.lines() == ["two"]
    os.close(end)
    assert source.lines() is None
