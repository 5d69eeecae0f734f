"""The power of the nodes, switched by the cluster's own fence agents on another node.

The agent is called directly. `stonith_admin` would tell Pacemaker, which then need not notice the
loss. The node reads the device's parameters itself, so no password leaves it.
"""

import re
from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress
from typing import NoReturn

from quorate import lab_time
from quorate.errors import LabError
from quorate.plan.elements import Node
from quorate.site.fencing import agent_call, device as fence_device, levels as fencing
from quorate.site.fencing.agent_call import Action, call, switches
from quorate.site.fencing.status import OFF, ON, message
from quorate.site.pacemaker import locations
from quorate.site.read.cib import Resource
from quorate.site.site import Site
from quorate.target.shell import Result, Unreachable
from quorate.target.target import Shell, Unsupported

PAUSES_S = (5, 10, 20)
NO_BOOT = re.compile(r"scsi|mpath|brocade|sanbox|_mds|ifmib")
"""Agents that cut a node off, and leave it running."""


class FencePower:
    """A `Power`. Each method raises Unsupported for a node whose devices switch no power."""

    def __init__(
        self, site: Site, shell: Shell, nodes: Mapping[str, Node], victims: Collection[str]
    ) -> None:
        """Only `victims` can be switched off."""
        self._victims = victims
        self._site, self._shell, self._nodes = site, shell, nodes

    def operator(self, name: str, among: Collection[str] | None = None) -> Node:
        """Return the node that switches this one."""
        return self._user(self._devices(name), name, self._nodes if among is None else among)

    def named(self, name: str) -> str:
        """Return the ids of a node's fence devices, for a message."""
        return " and ".join(device.id for device in self._all_devices(name)) or "its watchdog"

    def located(self, name: str) -> str:
        """Return their addresses too, for somebody who can reach no node."""
        addresses = ", ".join(filter(None, map(fence_device.address, self._all_devices(name))))
        return f"{addresses} ({self.named(name)})" if addresses else "its BMC"

    def reboots(self, name: str) -> bool:
        """Return whether a device ends the node without the help of its Pacemaker."""
        devices = self._all_devices(name)
        return bool(devices) and not NO_BOOT.search(devices[0].type)

    def defects(self) -> Iterator[str]:
        """Ask each device from a node that would use it. Yield those that do not report "on"."""
        failed = set[str]()  # more logins might lock these accounts
        for name in self._nodes:
            for device in self._all_devices(name):
                if agent_call.account(device) in failed:
                    continue
                user = self._user([device], name, self._nodes)
                answer = self._status(device, name, user)
                if not answer.ok:  # Pacemaker's monitor may have had the device's only login
                    lab_time.sleep(PAUSES_S[0])
                    answer = self._status(device, name, user)
                where = " at ".join(filter(None, (device.id, fence_device.address(device))))
                if answer.code == OFF and switches(self._site, device, name):
                    yield f"{where} reports that {name} is off, but it runs; check address and plug"
                elif not answer.ok:
                    failed.add(agent_call.account(device))
                    fix = "check its address, user and password"
                    said = message(answer.stdout)
                    yield f"{where} gives {user} no status of {name} ({said}); {fix}"

    def switch_all_on(self, answering: Collection[str]) -> Iterator[str]:
        """Switch on what any device reports as off, and yield what was done.

        That includes the device of a node that answers: it may lead to another node.
        """
        for name in self._nodes:
            with suppress(Unsupported, Unreachable):  # the wait for that node then goes on
                for device in self._devices(name):
                    user = self._nodes[next(iter(answering))]
                    if name not in answering:
                        user = self._user([device], name, answering)
                    if self._ask(device, name, user, "status").code == OFF:
                        done = self._ask(device, name, user, "on")
                        by_hand = (
                            f"{message(done.stdout)}; switch {name} on at {self.located(name)}"
                        )
                        yield f"{device.id}: {'switched the power on' if done.ok else by_hand}"

    def command(self, name: str, action: Action) -> str:
        """Return the command for the operator. A node may have two power supplies."""
        return " && ".join(call(device, name, action) for device in self._devices(name))

    def is_running(self, name: str) -> bool:
        """See `Power.is_running`. Raises LabError if a device does not answer."""
        operator = self.operator(name)
        codes = {
            device.id: self._shell.run(operator, call(device, name, "status")).code
            for device in self._devices(name)
        }
        for device in (device for device, code in codes.items() if code not in (ON, OFF)):
            way_out = f"try `stonith_admin --query {device}` on {operator}"
            raise LabError(f"{device} does not report the power of {name}; {way_out}")
        return ON in codes.values()

    def power_off(self, name: str) -> None:
        """See `Power.power_off`."""
        if name not in self._victims:
            raise Unsupported(f"only an allowed power-cut switches {name} off")
        self._switch(name, "off")

    def power_on(self, name: str) -> None:
        """See `Power.power_on`. The device may still be busy with Pacemaker's reboot."""
        for pause_s in PAUSES_S:
            with suppress(LabError):
                self._switch(name, "on")
                return
            lab_time.sleep(pause_s)
        self._switch(name, "on")

    def pause(self, *_: object, **__: object) -> NoReturn:
        """Only a hypervisor can do the rest of `Power`."""
        raise Unsupported("a fence device only switches the power")

    unpause = is_paused = subscribe = unsubscribe = pause

    def _switch(self, name: str, action: Action) -> None:
        operator = self.operator(name)
        for device in self._devices(name):
            if not (done := self._ask(device, name, operator, action)).ok:
                raise LabError(
                    f"{device.id} did not switch {name} {action}: {message(done.stdout)}"
                )

    def _status(self, device: Resource, name: str, user: Node) -> Result:
        return self._shell.run(user, agent_call.status(self._site, device, name))

    def _ask(self, device: Resource, name: str, user: Node, action: Action) -> Result:
        return self._shell.run(user, agent_call.without_secrets(device, call(device, name, action)))

    def _user(self, devices: list[Resource], name: str, among: Collection[str]) -> Node:
        for other in (other for other in among if other != name):
            if not any(locations.ban(self._site, device.id, other) for device in devices):
                return self._nodes[other]
        raise Unsupported(f"no other node may use all fence devices of {name}")

    def _all_devices(self, name: str) -> list[Resource]:
        return fencing.of(self._site, name, self._site.nodes).devices

    def _devices(self, name: str) -> list[Resource]:
        for level in fencing.of(self._site, name, self._site.nodes).levels:
            devices = [one for one in level if one.type not in fence_device.HELPERS]
            if all(switches(self._site, device, name) for device in devices):
                return devices
        raise Unsupported(f"no fence device is known to switch the power of {name} off and on")
