"""A write that only one replica got is found on real qcow2 files, but no change in flight."""

import pytest
from quorate.command import run
from quorate.observe.final_state import FinalState
from quorate.record.events import CopiesCompared, Recovered
from quorate.record.timeline import Timeline

from suites.checks.selftest.lab_files import MIB, SHOP, data_disk, lab_with_disks
from suites.checks.selftest.node_answers import node_answer

pytestmark = pytest.mark.programs
PAGE = 4096


def write(lab, node, at, byte, length=PAGE):
    command = f"write -q -P {byte} {SHOP + at} {length}"
    run(["qemu-io", "-f", "qcow2", "-c", command, data_disk(lab.state, node)], hint="")


@pytest.fixture
def lab(planned, state, shell):
    """At the checkpoint, shop has 1 MiB of data. Its page at 8 KiB differs already."""
    shell.answer("cibadmin", node_answer())
    lab = lab_with_disks(planned(), state, shell)
    for byte, node in enumerate(("alpha", "bravo"), start=2):
        write(lab, node, 0, 1, MIB)
        write(lab, node, 2 * PAGE, byte)
        disk = data_disk(state, node)
        saved = disk.rename(disk.with_suffix(".saved"))
        run(["qemu-img", "create", "-q", "-f", "qcow2", "-F", "qcow2", "-b", saved, disk], hint="")
    return lab


CASES = {
    "as at the checkpoint": ([], {}),
    "changed in flight": ([("alpha", 0, 7), ("bravo", 0, 8)], {}),
    "zeros changed in flight": (
        [("alpha", 9 * MIB, 0), ("bravo", 9 * MIB, 0), ("bravo", 9 * MIB + 64, 7, 8)],
        {},
    ),
    "missed over data": ([("alpha", PAGE, 7)], {PAGE: "bravo"}),
    "missed in empty space": ([("bravo", 9 * MIB, 7)], {9 * MIB: "alpha"}),
    "one byte below DRBD": ([("bravo", PAGE + 5, 7, 1)], {PAGE: "alpha"}),
    "zeroed below DRBD": ([("bravo", 0, 0)], {0: "alpha"}),
    "over an old difference": ([("alpha", 2 * PAGE, 7)], {2 * PAGE: "bravo"}),
    "beside one in flight": ([("alpha", 0, 7, 2 * PAGE), ("bravo", 0, 8)], {PAGE: "bravo"}),
}


@pytest.mark.parametrize("case", CASES)
def test_only_a_page_that_is_unchanged_on_one_side_was_missed(lab, case):
    writes, missed = CASES[case]
    for one in writes:
        write(lab, *one)
    assert lab.host.missed_writes("shop") == missed


@pytest.mark.parametrize(("length", "missed"), [(255, {}), (256, {PAGE: "bravo"})])
def test_beside_a_write_that_both_got_a_few_bytes_prove_nothing(lab, length, missed):
    for node in ("alpha", "bravo"):
        write(lab, node, 0, 7)
    write(lab, "alpha", PAGE, 7, length)
    assert lab.host.missed_writes("shop") == missed


def compared(lab):
    timeline = Timeline()
    observer = FinalState(lab, timeline)
    observer.start()
    timeline.note(Recovered())
    observer.collect()
    [event] = timeline.of(CopiesCompared)
    return event


@pytest.mark.usefixtures("clock")
def test_pages_that_stay_missed_get_on_record(lab):
    write(lab, "alpha", 5 * MIB, 7, 3 * PAGE)
    found = compared(lab).one_sided["shop"]
    assert (found.pages, found.first, found.unchanged_on) == (3, 5 * MIB, "bravo")


def test_writes_on_their_way_to_the_peer_do_not(lab, clock):
    def next_write():
        write(lab, "bravo", 5 * MIB, 7)
        write(lab, "alpha", 6 * MIB, 7)

    write(lab, "alpha", 5 * MIB, 7)
    clock.after(25, next_write)
    event = compared(lab)
    assert (event.differ["shop"], event.one_sided) == (0, {})
