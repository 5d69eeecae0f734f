"""The checks that run in the small host, with the lab's own capsule, hypervisor and probe.

They compare clocks with each other, so they hold however slow the host is.
"""

import calendar
import json
import sys
import time
import traceback
from collections.abc import Callable
from datetime import timedelta
from functools import cached_property, partial
from pathlib import Path

import libvirt
import libvirt_qemu
from quorate import lab_time
from quorate.clock.page import Page, Setting
from quorate.command import run
from quorate.lab import accel, choices
from quorate.lab.capsule import Capsule
from quorate.lab.hypervisor import Hypervisor
from quorate.lab.images.image import Image
from quorate.lab.node_health import TOLERANCE, check_rate
from quorate.lab.state import State
from quorate.plan.load import load
from quorate.plan.plan import Acceleration
from quorate.waiting import wait_until

from suites.checks.kvm_proof.small_machine import PATIENCE_S, emulated, uptime_s, with_kvm

IMAGE = Image(Path("/srv/image"))
RATE = 0.5
SURVEY = """grep . /sys/class/net/*/bridge/stp_state /sys/class/net/*/bridge/forward_delay
ip -brief address; nft list ruleset; cat /proc/mounts /proc/sys/net/ipv4/ip_forward
cat /sys/kernel/security/apparmor/profiles; pgrep -l 'qemu|virt|dnsmasq'
find /etc/libvirt /var/*/libvirt /run /dev/shm -printf '%p %m %u %s %T@\\n'"""


class Host:
    """The host as it was at first, and a lab on it."""

    def __init__(self) -> None:
        self.state = State(Path("/srv/labs"))
        self.state.prepare()
        self.before = _shell(SURVEY).splitlines()
        self.capsule = Capsule(self.state)

    @cached_property
    def hypervisor(self) -> Hypervisor:
        """The lab's libvirt. The first use starts it."""
        Page.create(self.state.clock, 0.0, Setting(RATE))
        self.capsule.start(keep=False)
        profile = _shell("cat /proc/$(pgrep -o libvirtd)/attr/current").strip()
        assert profile == "libvirtd (enforce)", f"AppArmor does not confine libvirtd: {profile}"
        return Hypervisor(self.capsule.libvirt_uri)

    def save_and_restore(self, name: str) -> None:
        """Do with a suspended machine what a checkpoint does."""
        memories = {name: self.state.folder / f"{name}.memory"}
        self.hypervisor.save(memories)
        self.hypervisor.restore(memories)


def clock(host: Host) -> None:
    """Under KVM, the clock of a restored machine runs."""
    folder, hypervisor = host.state.folder, host.hypervisor
    hypervisor.define((), [with_kvm("node", IMAGE, folder)])
    hypervisor.power_on("node")
    try:
        console, within = folder / "console.log", timedelta(seconds=PATIENCE_S)
        wait_until("it has booted", lambda: b"ready\r" in console.read_bytes(), within=within)
        time.sleep(max(0, 40 - uptime_s(folder)))  # a lost clock hangs for as long as its uptime
        saved_s = uptime_s(folder)
        hypervisor.suspend(["node"])
        host.save_and_restore("node")
        hypervisor.resume(["node"])
        resumed_s = time.monotonic()
        check_rate("the restored machine", partial(uptime_s, folder), apart_s=10)
        passed_s, counted_s = time.monotonic() - resumed_s, uptime_s(folder) - saved_s
        assert counted_s * TOLERANCE > passed_s, f"it counted {counted_s:.0f} s of {passed_s:.0f}"
    finally:
        hypervisor.power_off("node")


def rate(host: Host) -> None:
    """Under AppArmor, the clock rate applies to a restored emulated machine."""
    host.hypervisor.define((), [emulated("slow")])
    domain = libvirt.open(host.capsule.libvirt_uri).lookupByName("slow")
    domain.createWithFlags(libvirt.VIR_DOMAIN_START_PAUSED)
    ask = {"execute": "qom-get", "arguments": {"path": "/machine", "property": "rtc-time"}}

    def rtc_s() -> float:
        now = json.loads(libvirt_qemu.qemuMonitorCommand(domain, json.dumps(ask), 0))["return"]
        rest = (now[f"tm_{name}"] for name in ("mday", "hour", "min", "sec"))
        return calendar.timegm((now["tm_year"] + 1900, now["tm_mon"] + 1, *rest))

    lab_time.follow(Page(host.state.clock))
    try:
        host.save_and_restore("slow")
        check_rate("the emulated machine", rtc_s, apart_s=20)  # an RTC counts whole seconds
    finally:
        lab_time.follow(lab_time.Steady(1.0))
        host.capsule.kill_machines()


def unchanged(host: Host) -> None:
    """The lab leaves the host's bridges, firewall, mounts and libvirt as they were."""
    host.hypervisor.define_networks(load())
    host.hypervisor.close()
    host.capsule.stop()
    assert "/sys/class/net/virbr0/bridge/stp_state:1" in host.before
    changed = {*host.before} ^ {*_shell(SURVEY).splitlines()}
    assert not changed, sorted(changed)


def nesting(host: Host) -> None:
    """`auto` emulates without nested virtualization, and chooses KVM once that is on."""
    _shell("rmmod kvm_amd && modprobe kvm_amd nested=0")
    assert accel.choose("auto", host.state, IMAGE) is Acceleration.TCG
    modules, accel.MODULES = accel.MODULES, host.state.folder  # the probe alone must find it, too
    assert accel.choose("auto", host.state, IMAGE) is Acceleration.TCG
    assert "the node has no /dev/kvm" in (choices.recall(host.state, "kvm") or "")
    accel.MODULES = modules
    _shell("rmmod kvm_amd && modprobe kvm_amd nested=1")
    assert accel.choose("auto", host.state, IMAGE) is Acceleration.KVM


CHECKS = {check.__name__: check for check in (clock, rate, unchanged, nesting)}


def main() -> int:
    """Run the checks that the arguments name. Return the number of those that failed."""
    host = Host()
    return sum(not _passes(check, host) for name, check in CHECKS.items() if name in sys.argv)


def _passes(check: Callable[[Host], None], host: Host) -> bool:
    began_s = time.monotonic()
    print(f"{check.__name__}: {check.__doc__}")
    try:
        check(host)
    except Exception as error:  # noqa: BLE001  # the other checks still run
        print(f"{traceback.format_exc()}{check.__name__}: FAILED: {error}")
        return False
    print(f"{check.__name__}: passed in {time.monotonic() - began_s:.0f} s")
    return True


def _shell(script: str) -> str:
    return run(["sh", "-c", script], hint="see small_host.sh")


if __name__ == "__main__":
    sys.exit(main())
