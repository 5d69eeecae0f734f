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
    "changed in flight": ([("alpha", 0, 7), ("bravo", 0, 8)], {0: ""}),
    "missed after a write that both got": (
        [("alpha", 9 * MIB, 1), ("bravo", 9 * MIB, 1), ("bravo", 9 * MIB, 2)],
        {9 * MIB: ""},
    ),
    "zeros changed in flight": (
        [("alpha", 9 * MIB, 0), ("bravo", 9 * MIB, 0), ("bravo", 9 * MIB + 64, 7, 8)],
        {9 * MIB: ""},
    ),
    "missed over data": ([("alpha", PAGE, 7)], {PAGE: "bravo"}),
    "missed in empty space": ([("bravo", 9 * MIB, 7)], {9 * MIB: "alpha"}),
    "one byte below DRBD": ([("bravo", PAGE + 5, 7, 1)], {PAGE: "alpha"}),
    "zeroed below DRBD": ([("bravo", 0, 0)], {0: "alpha"}),
    "over an old difference": ([("alpha", 2 * PAGE, 7)], {2 * PAGE: "bravo"}),
    "beside one in flight": ([("alpha", 0, 7, 2 * PAGE), ("bravo", 0, 8)], {0: "", PAGE: "bravo"}),
}


@pytest.mark.parametrize("case", CASES)
def test_only_a_page_that_is_unchanged_on_one_side_names_its_node(lab, case):
    writes, missed = CASES[case]
    for one in writes:
        write(lab, *one)
    assert lab.host.missed_writes("shop") == missed


@pytest.mark.parametrize(("length", "missed"), [(255, {PAGE: ""}), (256, {PAGE: "bravo"})])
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


@pytest.mark.usefixtures("clock")
@pytest.mark.parametrize(
    ("pages", "harmless"),
    [
        ([4 * MIB + PAGE, 7 * MIB - PAGE], ("shop",)),
        ([5 * MIB, 7 * MIB], ()),
        ([3 * MIB, 5 * MIB], ()),
    ],
)
def test_a_page_that_is_new_on_both_sides_is_harmless_only_in_swap(lab, tmp_path, pages, harmless):
    run(["sh", "-c", f"truncate -s 3M {tmp_path}/swap; mkswap -q {tmp_path}/swap"], hint="")
    for byte, node in enumerate(("alpha", "bravo"), start=7):
        command = f"write -q -s {tmp_path}/swap {SHOP + 4 * MIB} {PAGE}"
        run(["qemu-io", "-f", "qcow2", "-c", command, data_disk(lab.state, node)], hint="")
        for at in pages:
            write(lab, node, at, byte)
    event = compared(lab)
    assert (event.harmless, event.one_sided) == (harmless, {})


def test_writes_on_their_way_to_the_peer_do_not(lab, clock):
    def next_write():
        write(lab, "bravo", 5 * MIB, 7)
        write(lab, "alpha", 6 * MIB, 7)

    write(lab, "alpha", 5 * MIB, 7)
    clock.after(25, next_write)
    event = compared(lab)
    assert (event.differ["shop"], event.one_sided) == (0, {})
