"""Programs that use up a resource of a node: what is started, and when the resource is used up."""

import pytest
from quorate import Pressure, Stress

from suites.checks.selftest.faults.examples import HOST

MEMORY = "MemTotal: 800000 kB\nMemFree: {0} kB\nMemAvailable: {0} kB\n".format
SECTORS = "   8 0 vda 9 9 {} 9 9 9 {} 9\n".format
WAITED = "some avg10=0.00 avg60=0.00 avg300=0.00 total={}\nfull total=9\n".format
VMSTAT, MEMINFO, STATS = "proc/vmstat", "proc/meminfo", "proc/diskstats"
CPU, TASKS = "proc/pressure/cpu", "sys/fs/cgroup/system.slice/quorate-stress.service/pids.current"

NOW = {
    "protected_memory": (Stress(HOST, "protected_memory"), VMSTAT, "oom_kill 1\n", "oom_kill 0\n"),
    "page_cache": (Stress(HOST, "page_cache"), MEMINFO, MEMORY(100000), MEMORY(100001)),
    "files": (Stress(HOST, "files"), "proc/sys/fs/file-nr", "16000 0 99\n", "15999 0 99\n"),
    "tasks": (Stress(HOST, "tasks"), TASKS, "501\n", "500\n"),
    "log": (Stress(HOST, "log"), "journal", "line\n" * 500, "line\n" * 499),
    "memory left": (Pressure(HOST, "memory", 75), MEMINFO, MEMORY(138240), MEMORY(138241)),
}
"""The file that shows it, with the resource used up, and nearly so."""
IN_A_SECOND = {
    "memory": (Stress(HOST, "memory"), VMSTAT, "oom_kill 4\n", "oom_kill 5\n", "oom_kill 4\n"),
    "processors": (Stress(HOST, "processors"), CPU, WAITED(1), WAITED(500002), WAITED(500001)),
    "disk": (Stress(HOST, "disk"), STATS, SECTORS(1, 1), SECTORS(9001, 11482), SECTORS(1, 20481)),
    "programs": (Pressure(HOST, "processors", 8), CPU, WAITED(1), WAITED(500002), WAITED(500001)),
    "replica_disk": (
        Pressure(HOST, "replica_disk", 4),
        *(STATS, SECTORS(1, 1), SECTORS(4098, 1), SECTORS(4097, 9999)),
    ),
}
"""The same, with the file's content a second before."""


@pytest.mark.parametrize("case", NOW)
def test_a_load_bites_while_the_resource_is_used_up(site, machine, case):
    fault, file, used_up, spare = NOW[case]
    machine.write(file, used_up)
    assert (fault.bites(site), fault.gone(site)) == (False, True)
    fault.inject(site)
    assert (fault.bites(site), fault.gone(site)) == (True, False)
    machine.write(file, spare)
    assert not fault.bites(site)
    fault.lift(site)
    assert fault.gone(site)


@pytest.mark.parametrize("case", IN_A_SECOND)
def test_a_load_bites_while_it_takes_enough_in_a_second(site, machine, case):
    fault, file, before, used_up, spare = IN_A_SECOND[case]
    fault.inject(site)
    for later, bites in ((used_up, True), (spare, False)):
        machine.write(file, before)
        machine.write("second", f"cat > {file} <<'end'\n{later}end\n")
        assert fault.bites(site) is bites


@pytest.mark.parametrize(
    ("fault", "words"),
    [
        (Stress(HOST, "memory"), ["--property=OOMPolicy=continue", "stress-ng", "--bigheap", "1"]),
        (Stress(HOST, "protected_memory"), ["signal.pause()", "840000"]),
        (
            Stress(HOST, "processors"),
            ["sh", "-c", "for _ in $(seq 300); do while :; do :; done & done; wait"],
        ),
        (Pressure(HOST, "memory", 75), ["--vm-bytes", "723200K"]),
        (
            Pressure(HOST, "processors", 8),
            ["sh", "-c", "for _ in $(seq 8); do while :; do :; done & done; wait"],
        ),
    ],
    ids=lambda value: getattr(value, "name", "words"),
)
def test_the_program_takes_as_much_as_it_should(site, machine, fault, words):
    machine.write(MEMINFO, MEMORY(800000))
    fault.inject(site)
    assert machine.read("started").splitlines()[-len(words) :] == words
    assert "--property=RuntimeMaxSec=1800" in machine.read("started").splitlines()


def test_a_part_of_the_replicas_disk_is_limited_by_systemd(site, machine):
    Pressure(HOST, "replica_disk", 4).inject(site)
    started = machine.read("started").splitlines()
    assert "--property=IOReadBandwidthMax=/dev/vdb 4M" in started
    assert started[-1].startswith("while dd if=/dev/vdb of=")


def test_the_page_cache_is_filled_from_all_disks(site, machine):
    Stress(HOST, "page_cache").inject(site)
    assert "while cat /dev/vda /dev/vdb; do :; done" in machine.read("started")


def test_protected_memory_is_taken_until_the_kernel_has_killed(site, machine, monkeypatch):
    """A large node has room for more than its MemAvailable."""
    machine.write(MEMINFO, MEMORY(1000))
    Stress(HOST, "protected_memory").inject(site)
    *program, first_kib = machine.read("started").partition("\n-c\n")[2].splitlines()
    taken = []
    monkeypatch.setattr("mmap.mmap", lambda _file, size, _flags: taken.append(size))
    monkeypatch.setattr("signal.pause", lambda: None)
    monkeypatch.setattr("sys.argv", ["-c", first_kib])

    exec("\n".join(program), {"open": lambda _path: [f"oom_kill {4 + (len(taken) > 2)}"]})

    assert taken == [1050 * 2**10, 2**25, 2**25]
