"""The CPU, the card and the disk that the lab gives to an own VM."""

import os

import pytest
from lxml import etree
from quorate.fixtures.stack import lvm, own_vm
from quorate.fixtures.stack.templating import Unbuilt
from quorate.lab import own_hardware
from quorate.plan.lab_elements import LARGEST_MIB
from quorate.plan.plan import Acceleration


@pytest.mark.parametrize(
    ("version", "has_it"), [("7.2.22", False), ("8.0.0", True), ("10.0", True)]
)
def test_x86_64_v2_is_emulated_from_qemu_8_on(qemu, version, has_it):
    qemu(version)
    assert own_hardware.emulates_x86_64_v2() == has_it


@pytest.mark.parametrize(
    ("keys", "found"),
    [
        ({}, "devices[not(.//blockio or .//acpi)]/interface/address[@bus=1]"),
        ({"card": "ens7"}, "devices/interface/address[@bus=0][@slot=7]"),
        ({"card": "eno12"}, "devices/interface/acpi[@index=12]"),
        (
            {"sector_size": 4096, "firmware": "uefi"},
            "devices/disk/blockio[@logical_block_size=4096]",
        ),
    ],
)
def test_the_definition_has_the_card_and_the_sectors(planned, keys, found):
    plan, kvm = planned(**keys), Acceleration.KVM
    text = own_vm.definition(Unbuilt(plan, plan.timings_with(kvm)), plan.own_vm, kvm)
    assert etree.fromstring(text).xpath(found)
    etree.RelaxNG(file="/usr/share/libvirt/schemas/domain.rng").assertValid(etree.fromstring(text))


@pytest.mark.parametrize("size_mib", [2**15 - 4, 2**16, 100 << 10, LARGEST_MIB])
def test_the_metadata_of_drbd_lies_behind_the_image(planned, image, size_mib):
    """DRBD's guide: 8 sectors of bitmap for each peer and 2**18 sectors, and 72 more."""
    os.truncate(image, size_mib << 20)
    plan, peers = planned(), 2
    sectors = lvm.backing_mib(plan.volumes[plan.own_vm.volume]) << 11
    assert sectors - (-(-sectors // 2**18) * 8 * peers + 72) >= size_mib << 11
    assert sectors < plan.data_disk_mib << 11
