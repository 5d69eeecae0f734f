"""Faults that are shell commands, on a node of small programs."""

from datetime import timedelta

import pytest
from quorate import AlteredFile, BadReplica, FailedSystemDisk, FaultyFenceAgent, FullFilesystem
from quorate.faults.fault import RETURN
from quorate.target.shell import ShellError
from quorate.waiting import Timeout

from suites.checks.selftest.faults.examples import ALL, GUEST, HOST

ON_ITS_VICTIM = [
    ALL["all packets of alpha dropped on backplane and lan"],
    ALL["packets of alpha delayed by 200 ms on lan"],
    ALL["ping target lost on alpha"],
    ALL["connection table of alpha full"],
    ALL["/var full on alpha"],
    ALL["no inode left in /var on alpha"],
    ALL["volume group vg_guests full on alpha"],
    ALL["second system disk of alpha failed"],
    FailedSystemDisk(HOST, "first"),
    ALL["stalled disk of web's replica on alpha"],
    ALL["failed disk of web's replica on alpha"],
    ALL["slow disk of web's replica on alpha"],
    BadReplica(HOST, GUEST, "forgetful"),
    ALL["slow resync of web's replica on alpha"],
    ALL["restart of corosync on alpha"],
    ALL["libvirtd stopped on alpha"],
    ALL["pause of web on alpha"],
    ALL["kernel panic of web on alpha"],
    AlteredFile(HOST, "/etc/a.conf", "s/3000/500/", "grep -q 3000 /etc/a.conf"),
    FaultyFenceAgent((HOST,), "slow"),
]
ON_THE_ARBITRATOR = [
    ALL["move of web to bravo"],
    ALL["standby of alpha"],
    ALL["maintenance mode"],
    ALL["web needs 640 MiB"],
]
STILL_BITES = [
    "fencing of alpha by a person",
    "kernel panic of alpha",
    "real-time load of alpha",
    "kill of corosync on alpha",
    "/var full on alpha",
    "no inode left in /var on alpha",
]
"""What bites on a node that does not answer. Other faults have ended if it was fenced."""


@pytest.mark.parametrize(
    ("fault", "place"),
    [
        *((fault, "alpha") for fault in ON_ITS_VICTIM),
        *((fault, "arbiter") for fault in ON_THE_ARBITRATOR),
    ],
    ids=lambda value: getattr(value, "name", value),
)
def test_it_bites_from_its_injection_to_its_lift_which_may_be_repeated(site, machine, fault, place):
    seen = [(fault.bites(site), fault.gone(site))]
    for act in (fault.inject, fault.lift, fault.lift):
        act(site)
        seen.append((fault.bites(site), fault.gone(site)))
    healthy, harmed = (False, True), (True, False)
    assert seen == [healthy, harmed, healthy, healthy]
    assert {name for name, _ in machine.asked} == {place}


@pytest.mark.parametrize(
    "fault",
    [*ON_ITS_VICTIM, *(ALL[name] for name in STILL_BITES[:4])],
    ids=lambda fault: fault.name,
)
def test_it_is_not_gone_before_its_victim_answers(site, fault):
    site.shell.silent.add("alpha")
    assert (fault.bites(site), fault.gone(site)) == (fault.name in STILL_BITES, False)


def test_a_command_that_fails_is_named_with_its_reason(site, machine):
    machine.install("lvcreate", "echo 'Volume group not found' >&2; exit 5")
    with pytest.raises(ShellError, match=r"alpha: `lvcreate .*` ended with 5: Volume group not"):
        ALL["volume group vg_guests full on alpha"].inject(site)


def test_the_lift_waits_until_the_node_returns_and_is_tried_again(target, clock):
    begin_s = clock.now_s
    target.shell.answer("^rm -f /var/quorate.fill", code=1)
    target.shell.silent.add(HOST.name)
    clock.after(60, target.shell.silent.clear)
    clock.after(65, lambda: target.shell.answer("^rm -f /var/quorate.fill"))
    FullFilesystem(HOST, "/var").lift(target)
    assert clock.now_s - begin_s == 65


@pytest.mark.usefixtures("clock")
def test_a_node_that_does_not_return_keeps_the_fault(target):
    target.shell.silent.add(HOST.name)
    limit = f"not in {RETURN / timedelta(seconds=1):.0f} s: /var full on alpha is reverted"
    with pytest.raises(Timeout, match=limit):
        FullFilesystem(HOST, "/var").lift(target)
