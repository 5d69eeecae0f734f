"""New processes are followed by their numbers until they have become QEMU, or something else."""

import pytest
from quorate.observe import node_agent


class Births:
    """Process numbers that are given, programs that run under them, and the time."""

    def __init__(self, monkeypatch):
        self.newest, self.now_s = 100, 1000.0
        self.programs: dict[int, str] = {}
        self.examined: list[int] = []
        monkeypatch.setattr(node_agent, "newest_process", lambda: self.newest)
        monkeypatch.setattr("quorate.observe.node_agent.os.listdir", lambda _: ["self"])
        monkeypatch.setattr("quorate.observe.node_agent.time.monotonic", lambda: self.now_s)
        monkeypatch.setattr(node_agent, "read", self._read)
        monkeypatch.setattr(node_agent, "guest_of", lambda _, program: program or None)
        monkeypatch.setattr(node_agent, "Process", FakeProcess)

    def _read(self, file):
        pid = int(file.split("/")[2])
        self.examined.append(pid)
        return self.programs.get(pid, "")

    def after(self, seconds, guests):
        """Numbers that a look examines then."""
        self.now_s += seconds
        self.examined.clear()
        guests.sample()
        return list(self.examined)


class FakeProcess:
    def __init__(self, pid, guest):
        if guest == "ended":
            raise ProcessLookupError
        self.pid, self.text = pid, f"{guest}/{pid}"

    def minor(self):
        return ""


@pytest.fixture
def births(monkeypatch):
    return Births(monkeypatch)


def test_numbers_of_processes_that_begin_anew_are_followed(births):
    guests = node_agent.Guests()
    births.newest = 2
    assert births.after(1, guests) == [1, 2]


def test_a_process_with_one_of_the_last_numbers_is_found_after_they_began_anew(births, monkeypatch):
    guests = node_agent.Guests()
    births.newest, births.programs = 2, {101: "web"}
    monkeypatch.setattr("quorate.observe.node_agent.os.listdir", lambda _: ["101", "self"])
    assert guests.sample() == "runs=web/101 open="


def test_a_guest_is_not_counted_twice_after_the_numbers_began_anew(births):
    guests = node_agent.Guests()
    births.programs = {101: "web"}
    for births.newest in (200, 2, 200):
        assert guests.sample() == "runs=web/101 open="


def test_a_new_process_is_given_three_seconds_to_become_qemu(births, monkeypatch):
    guests = node_agent.Guests()
    births.newest, births.programs = 101, {101: "libvirtd"}
    monkeypatch.setattr(
        node_agent, "guest_of", lambda _, program: None if program == "libvirtd" else program
    )
    assert births.after(1, guests) == births.after(2.9, guests) == [101]
    births.programs[101] = "web"
    assert births.after(0.05, guests) == [101]
    assert guests.sample() == "runs=web/101 open="
    assert births.after(0.05, guests) == []


def test_a_process_that_became_qemu_late_is_found_when_all_are_examined(births, monkeypatch):
    """On a busy node, a guest's QEMU began later, and the agent never reported that guest."""
    guests = node_agent.Guests()
    births.newest, births.programs = 101, {101: "web"}
    assert births.after(3.1, guests) == [101]
    births.newest, births.programs[102] = 102, ""
    assert births.after(1, guests) == births.after(3.1, guests) == [102]
    births.programs[102] = "shop"
    monkeypatch.setattr("quorate.observe.node_agent.os.listdir", lambda _: ["101", "102", "self"])
    guests.examine_all()
    assert births.after(5, guests) == [102]  # a late sample
    assert guests.sample() == "runs=web/101,shop/102 open="


def test_a_process_that_stays_what_it_was_is_examined_no_more_when_it_has_grown_up(
    births, monkeypatch
):
    guests = node_agent.Guests()
    births.newest, births.programs = 101, {101: "sh"}
    monkeypatch.setattr(node_agent, "guest_of", lambda *_: None)
    assert births.after(1, guests) == births.after(3.1, guests) == [101]
    assert births.after(0.25, guests) == []


def test_a_number_without_a_process_is_examined_once_more_and_then_not(births):
    """It may be given a moment before the process can be seen."""
    guests = node_agent.Guests()
    births.newest = 101
    assert births.after(1, guests) == births.after(0.25, guests) == [101]
    assert births.after(0.25, guests) == []


def test_a_process_that_ends_while_it_is_examined_is_none(births):
    guests = node_agent.Guests()
    births.newest, births.programs = 101, {101: "ended"}
    births.after(1, guests)
    assert guests.sample() == "runs= open="
