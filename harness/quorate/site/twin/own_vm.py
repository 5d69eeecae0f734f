"""The user's own VM in a twin: its devices from the files, and its entry in the twin's plan."""

import re
from collections.abc import Mapping
from contextlib import suppress
from copy import deepcopy
from pathlib import Path
from typing import Any

from quorate.errors import InputError
from quorate.plan.lab_elements import CARD, MAC
from quorate.plan.own_vm import KEYS, with_files
from quorate.plan.plan import Plan
from quorate.plan.sizes import GUEST_MIB
from quorate.plan.strict_yaml import content
from quorate.plan.twin import plan_file
from quorate.site.read.hypervisor import machine_of
from quorate.site.read.xml import Guest

Entries = Mapping[str, Mapping[str, Any]]
"""By VM: the keys that the user has written."""
SMALL_VM = "The lab's small VM with one raw disk"
DISK = "devices/disk[not(@device) or @device='disk' or @device='lun'][1]"


def devices_of(definition: Guest) -> dict[str, str | int]:
    """Return a VM's firmware, sector size and first network card as keys of a plan.

    What a plan cannot state is left out.
    """
    root, card = definition.root, card_of(definition)
    mac = str(root.xpath("string(devices/interface[1]/mac/@address)"))
    is_uefi = root.xpath("os[@firmware='efi' or loader/@type='pflash']")
    devices: dict[str, str | int] = {"firmware": "uefi" if is_uefi else "bios"}
    if root.xpath(f"{DISK}/blockio[@logical_block_size=4096]"):
        devices["sector_size"] = 4096
    if re.match(CARD, card):
        devices["card"] = card
    if re.match(MAC, mac):
        devices["mac"] = mac
    return devices


def card_of(definition: Guest) -> str:
    """Return the name that Linux gives to the first network card."""
    is_q35 = "q35" in machine_of(definition)
    index, bus, slot = (
        str(definition.root.xpath(f"string(devices/interface[1]/{path})"))
        for path in ("acpi/@index", "address/@bus", "address/@slot")
    )
    with suppress(ValueError):
        if index:
            return f"eno{int(index)}"
        return f"enp{int(bus, 0)}s{int(slot, 0)}" if is_q35 else f"ens{int(slot, 0)}"
    return "enp1s0" if is_q35 else "ens3"


def label_of(name: str, resource: str) -> str:
    """Return the VM's `name`, followed by its `resource` id in brackets if that differs."""
    return name if name == resource else f"{name} ({resource})"


def split_off_own_vms(file: Path) -> tuple[dict[str, Any], Entries]:
    """Return the twin's plan in `file` without the user's own VM images, and those VMs' entries."""
    with suppress(InputError, AttributeError, KeyError, TypeError):  # it is missing, or no twin's
        plan, entries = content(file, Plan), {}
        for name, guest in plan["guests"].items():
            if "image" not in guest:
                continue
            entries[name] = {key: guest.pop(key) for key in KEYS if key in guest}
            real_mib = plan["twin"].get("vm_mib", {}).get(name, GUEST_MIB)
            if guest["memory_mib"] != real_mib:
                entries[name]["memory_mib"], guest["memory_mib"] = guest["memory_mib"], real_mib
        return plan, entries
    return {}, {}


def entries_of(plan: Path | None) -> Entries:
    """Return the user's own VMs in the twin `plan`, with paths that hold in any folder."""
    entries = split_off_own_vms(plan_file(plan))[1] if plan else {}
    located = with_files({"guests": deepcopy(entries)}, plan_file(plan or Path()))["guests"]
    return {name: {key: located[name][key] for key in keys} for name, keys in entries.items()}
