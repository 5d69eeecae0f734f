"""I9 does not blame what a fault makes the stack log, and blames it everywhere else."""

import pytest
from quorate import (
    Fault,
    FaultyFenceAgent,
    GuestStress,
    KernelCrash,
    KilledProcess,
    Pressure,
    RealTimeLoad,
    RestartedService,
    StalledReplica,
    StoppedProcess,
    StoppedService,
    Stress,
)
from quorate.record.events import ConsoleLine

from suites.checks.selftest.faults.examples import ALL, GUEST, HOST, PEER, PLAN
from suites.checks.selftest.judge.log_lines import found
from suites.checks.selftest.node_events import line

CONSOLE = "console"
"""Stands for the program of a line on a console."""
FAILED_DISK = ALL["failed disk of web's replica on alpha"]
LINES = {
    "panic": ("alpha", CONSOLE, "Kernel panic - not syncing: sysrq triggered crash"),
    "guest's panic": ("alpha-web", CONSOLE, "Kernel panic - not syncing: NMI: Not continuing"),
    "guest's memory": ("alpha-web", CONSOLE, "Out of memory: Killed process 44 (tail)"),
    "guest's disk": (
        *("alpha-web", CONSOLE),
        "Kernel panic - not syncing: Attempted to kill init! exitcode=0x00000100",
    ),
    "load": ("alpha", "kernel", "Out of memory: Killed process 812 (stress-ng-vm)"),
    "qemu": ("alpha", "kernel", "Out of memory: Killed process 812 (qemu-system-x86)"),
    "corosync": ("alpha", "systemd", "corosync.service: Failed with result 'signal'."),
    "crit": ("alpha", "pacemaker-controld", "    crit: Lost connection to the CIB manager"),
    "twice": ("alpha", "pacemaker-schedulerd", " error: web might be active on 2 nodes"),
    "pacemaker": ("alpha", "pacemaker-controld", "   error: Lost connection to the CIB manager"),
    "controller": ("alpha", "pacemaker-controld", "   error: 4 resources were active at shutdown"),
    "promotion": (
        *("bravo", "drbd(drbd-web)"),
        "ERROR: web: Called drbdadm -c /etc/drbd.conf primary web",
    ),
    "score": (
        *("alpha", "drbd(drbd-web)"),
        "ERROR: web: Called /usr/sbin/crm_master -Q -l reboot -v 10000",
    ),
    "score's status": ("alpha", "drbd(drbd-web)", "ERROR: web: Exit code 102"),
    "demotion": (
        *("alpha", "drbd(drbd-web)"),
        "ERROR: web: Called drbdadm -c /etc/drbd.conf secondary web",
    ),
    "libvirt": ("alpha", "libvirtd", "Unable to read from monitor: Connection reset by peer"),
    "client": ("alpha", "libvirtd", "Cannot write data: Broken pipe"),
    "full": ("alpha", "pacemaker-based", "   error: Cannot write: No space left on device"),
    "leg": ("alpha", "kernel", "md/raid1:md0: Disk failure on vdb1, disabling device."),
    "reader": (
        *("alpha", "kernel"),
        "Buffer I/O error on dev dm-3, logical block 0, async page read",
    ),
    "peer": ("alpha", "kernel", "block drbd1: Remote failed to finish a request within 42600ms"),
    "replica": ("bravo", "kernel", "drbd web/0 drbd1: pdsk( UpToDate -> Failed )"),
    "other replica": ("bravo", "kernel", "block drbd2: local WRITE IO error sector 8+8 on dm-1"),
    "split brain": ("bravo", "kernel", "block drbd1: Split-Brain detected but unresolved"),
    "fencing": (
        *("bravo", "pacemaker-fenced"),
        "   error: Operation 'reboot' targeting alpha by arbiter: No such device",
    ),
}
"""Machine, program and text."""
HERE: list[tuple[Fault, str]] = [
    (KernelCrash(HOST, "panic"), "panic"),
    (ALL["kernel panic of web on alpha"], "guest's panic"),
    (GuestStress(HOST, GUEST, "memory"), "guest's memory"),
    (GuestStress(HOST, GUEST, "disk"), "guest's disk"),
    (Stress(HOST, "memory"), "load"),
    (Pressure(HOST, "memory", 5), "load"),
    (Stress(HOST, "protected_memory"), "qemu"),
    (KilledProcess(HOST, "corosync"), "corosync"),
    (StoppedProcess(HOST, "pacemaker-based"), "score"),
    (KilledProcess(HOST, "pacemaker-attrd"), "score"),
    (KilledProcess(HOST, "pacemaker-attrd"), "score's status"),
    (KilledProcess(HOST, "corosync"), "score"),
    (KilledProcess(HOST, "libvirtd"), "libvirt"),
    (StoppedProcess(HOST, "libvirtd"), "libvirt"),
    (StoppedService(HOST, "libvirtd"), "libvirt"),
    (RestartedService(HOST, "libvirtd"), "libvirt"),
    (ALL["shutdown of alpha"], "client"),
    (ALL["/var full on alpha"], "full"),
    (ALL["no inode left in /var on alpha"], "full"),
    (ALL["second system disk of alpha failed"], "leg"),
    (FAILED_DISK, "reader"),
    (StalledReplica(PEER, GUEST), "peer"),
    (KilledProcess(HOST, "pacemaker-based"), "pacemaker"),
    (KilledProcess(HOST, "pacemaker-attrd"), "crit"),
    (KilledProcess(HOST, "pacemaker-execd"), "controller"),
    (KilledProcess(HOST, "pacemaker-based"), "promotion"),
    (StoppedProcess(HOST, "corosync"), "promotion"),
    (RealTimeLoad(HOST), "promotion"),
]
"""Lines that only this machine may log."""
ANYWHERE: list[tuple[Fault, str]] = [
    (FAILED_DISK, "replica"),
    (ALL["split brain of web"], "split brain"),
    (FaultyFenceAgent((HOST,), "refusing"), "fencing"),
]
NOT_CAUSED: list[tuple[Fault, str]] = [
    (KilledProcess(HOST, "pacemaker-attrd"), "twice"),
    (KilledProcess(HOST, "pacemaker-attrd"), "controller"),
    (KernelCrash(HOST, "reset"), "panic"),
    (GuestStress(HOST, GUEST, "processor"), "guest's memory"),
    (Stress(HOST, "processors"), "load"),
    (Stress(HOST, "memory"), "qemu"),
    (RestartedService(HOST, "corosync"), "corosync"),
    (KilledProcess(HOST, "pacemaker-attrd"), "promotion"),
    (KilledProcess(HOST, "pacemaker-attrd"), "demotion"),
    (KilledProcess(HOST, "pacemaker-schedulerd"), "score"),
    (RealTimeLoad(PLAN.arbitrator), "promotion"),
    (StalledReplica(HOST, GUEST), "peer"),
    (FAILED_DISK, "other replica"),
    (FaultyFenceAgent((HOST,), "slow"), "fencing"),
]


def logged(name, at_s, *, machine=""):
    place, who, text = LINES[name]
    if who == CONSOLE:
        return ConsoleLine(at_s=at_s, machine=machine or place, text=text)
    return line(at_s, machine or place, who, text)


def expected(fault):
    """What the injector notes at second 10."""
    return [event.model_copy(update={"at_s": 10.0}) for event in fault.expects(PLAN)]


def words(value):
    return str(getattr(value, "name", value))


@pytest.mark.parametrize(("fault", "name"), [*HERE, *ANYWHERE], ids=words)
def test_a_line_is_expected_from_the_injection_on(fault, name):
    assert found(expected(fault), logged(name, 11)) == []
    assert len(found(expected(fault), logged(name, 9))) == 1


@pytest.mark.parametrize(("fault", "name"), HERE, ids=words)
def test_another_machine_is_blamed_for_it(fault, name):
    assert len(found(expected(fault), logged(name, 11, machine="arbiter"))) == 1


@pytest.mark.parametrize(("fault", "name"), NOT_CAUSED, ids=words)
def test_a_fault_excuses_nothing_that_it_does_not_cause(fault, name):
    assert len(found(expected(fault), logged(name, 11))) == 1
