"""`twin` and `doctor` name what a VM has and the lab lacks, before anybody copies its disk."""

import pytest
from quorate.host import own_vm
from quorate.plan.load import load

from suites.checks.selftest.site.example import edited
from suites.checks.selftest.site.twins import twin_of

pytestmark = pytest.mark.programs
BEFORE = "Before you copy a disk for an own VM"
SATA = "dev='vda' bus='virtio' | dev='sda' bus='sata'"
SYSTEM = "<memory | <metadata><l:os xmlns:l='urn:l' id='http://{}'/></metadata><memory"
UEFI = "<os> | <os firmware='efi'>"
ENTRY = "    image: ../db.raw\n    format: raw\n    probe: ping://192.0.2.50\n"


def added(xml, before="</devices>"):
    return f"{before} | {xml}{before}"


VMS = {
    "ordinary": (
        [
            added("<model type='virtio-transitional'/>", "</interface>"),
            added("<disk device='cdrom'><target dev='sda' bus='sata'/></disk>", "<disk type"),
            added(
                "<blockio logical_block_size='512' physical_block_size='4096'/>", "<target dev='v"
            ),
            added("<graphics type='vnc' listen='198.51.100.11'/>"),
            added("<loader secure='no' type='pflash'>/usr/share/OVMF/a.fd</loader>", "</os>"),
            SYSTEM.format("redhat.com/rhel/8.9"),
        ],
        [],
    ),
    "windows": (
        [
            *(SATA, UEFI, SYSTEM.format("microsoft.com/win/2k22")),
            added("<model type='e1000'/>", "</interface>"),
            added("<firmware><feature enabled='yes' name='secure-boot'/></firmware>", "</os>"),
            added("<tpm><backend type='emulator'/></tpm>"),
        ],
        ["sata disk sda", "e1000 card", "Secure Boot", "no TPM", "Windows with UEFI"],
    ),
    "windows with BIOS": ([SYSTEM.format("microsoft.com/win/2k12r2")], ["CMPXCHG16B"]),
    "old windows": ([SYSTEM.format("microsoft.com/win/2k12")], []),
    "suse": ([UEFI, SYSTEM.format("opensuse.org/opensuse/15.6")], ["snapshot of btrfs"]),
    "suse with BIOS": ([SYSTEM.format("suse.com/sles/15.5")], []),
    "rocky": (
        [
            SYSTEM.format("rockylinux.org/rocky/9"),
            added("<blockio logical_block_size='4096'/>", "</disk>"),
            added("<disk type='block'><source dev='/dev/vg0/logs'/></disk>"),
            added("<address type='pci' bus='0x20' slot='0'/>", "</interface>"),
            added("<interface type='user'/>"),
        ],
        ["sectors of 4096", "card enp32s0", "first card", "x86-64-v2", "disk /dev/vg0/logs"],
    ),
    "old": (
        [
            "dev='vda' bus='virtio' | dev='hda'",
            added("<kernel>/boot/vmlinuz</kernel>", "</os>"),
            added("<hostdev type='usb'><source><vendor id='0x0529'/></source></hostdev>"),
            added("<tpm><backend type='passthrough'><device path='/dev/tpm0'/></backend></tpm>"),
        ],
        ["ide disk hda", "kernel is a file", "no TPM", "USB device 0529"],
    ),
}


@pytest.mark.parametrize("vm", VMS)
def test_twin_and_doctor_name_each_difference_and_no_other(tmp_path, state, vm):
    edits, expected = VMS[vm]
    made, plan = twin_of(tmp_path, *(f"mail.xml | {edit}" for edit in edits))
    notes = [one.detail for one in own_vm.findings(state, plan) if one.what == "image of mail"]
    for lines in (made.sentences.get(BEFORE, []), notes):
        assert len(lines) == len(expected), lines
        assert all(words in line for words, line in zip(expected, lines, strict=True)), lines


def test_an_image_gets_the_sectors_and_the_card_of_its_definition(tmp_path):
    sectors = added("<blockio logical_block_size='4096'/>", "</disk>")
    edits = (UEFI, sectors, added("<acpi index='2'/>", "</interface>"))
    twin_of(tmp_path, *(f"mail.xml | {edit}" for edit in edits))
    vm = load(with_image(tmp_path / "twin")).own_vm
    assert (vm.sector_size, vm.card) == (4096, "eno2")


def with_image(twin):
    file, memory = twin / "plan.yml", "    memory_mib: 4096\n"
    file.write_text(file.read_text().replace(memory, memory + ENTRY, 1))
    return twin


def test_a_renewed_twin_names_the_image_for_as_long_as_the_plan_has_it(tmp_path, quorate):
    twin = tmp_path / "twin"
    command = ("twin", edited(tmp_path / "site", f"mail.xml | {SATA}"), "--into", twin)
    first, plan = quorate(*command).out, (twin / "plan.yml").read_text()
    with_image(twin)
    for told in (quorate(*command).out, (twin / "README").read_text()):
        assert "  mail: a copy of ../db.raw\n" in told
        assert "sata disk sda" in told
        assert "small VM" not in told
    assert any("sata disk sda" in line for line in load(twin).twin.replaced)
    (twin / "plan.yml").write_text(plan)
    assert quorate(*command).out == first
