"""The power of the nodes, switched by the cluster's own fence agents on another node.

The agent is called directly. `stonith_admin` would tell Pacemaker, which then need not notice the
loss. The node reads the device's parameters itself, so no password leaves it.
"""

import re
from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress
from typing import NoReturn

from quorate import lab_time
from quorate.cluster.health import Problem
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
        """Prepare to switch the site's `nodes`. Only `victims` can be switched off."""
        self._victims = victims
        self._site, self._shell, self._nodes = site, shell, nodes

    def operator(self, name: str, among: Collection[str] | None = None) -> Node:
        """Return the node, from `among` if given, that runs the fence agents of node `name`."""
        return self._node_allowed_to_use(
            self._power_switches(name), name, self._nodes if among is None else among
        )

    def named(self, name: str) -> str:
        """Return the ids of a node's fence devices, for a message."""
        return " and ".join(device.id for device in self._all_devices(name)) or "its watchdog"

    def located(self, name: str) -> str:
        """Return the addresses and ids of the fence devices of node `name`, for a message.

        They help somebody who can reach no node.
        """
        addresses = ", ".join(filter(None, map(fence_device.address, self._all_devices(name))))
        return f"{addresses} ({self.named(name)})" if addresses else "its BMC"

    def reboots(self, name: str) -> bool:
        """Return whether node `name` has a fence device that reboots it, not only cuts it off."""
        devices = self._all_devices(name)
        return bool(devices) and not NO_BOOT.search(devices[0].type)

    def defects(self) -> Iterator[Problem]:
        """Ask each fence device for its status, and yield a problem for each that is not "on"."""
        failed_accounts = set[str]()  # more logins might lock these accounts
        for name in self._nodes:
            for device in self._all_devices(name):
                if agent_call.account(device) in failed_accounts:
                    continue
                caller = self._node_allowed_to_use([device], name, self._nodes)
                answer = self._ask_status(device, name, caller)
                if not answer.ok:  # Pacemaker's monitor may have had the device's only login
                    lab_time.sleep(PAUSES_S[0])
                    answer = self._ask_status(device, name, caller)
                where = " at ".join(filter(None, (device.id, fence_device.address(device))))
                if answer.code == OFF and switches(self._site, device, name):
                    text = f"{where} reports that {name} is off, but it runs"
                    yield Problem(text, f"Check the address and the plug of {device.id}.")
                elif not answer.ok:
                    failed_accounts.add(agent_call.account(device))
                    agent_message = message(answer.stdout)
                    text = f"{where} gives {caller} no status of {name} ({agent_message})"
                    yield Problem(text, f"Check the address, user and password of {device.id}.")

    def switch_all_on(self, answering: Collection[str]) -> Iterator[str]:
        """Switch on each node that a device reports as off, and yield what was done.

        That includes the device of a node that answers: it may lead to another node.
        """
        for name in self._nodes:
            with suppress(Unsupported, Unreachable):  # the wait for that node then goes on
                for device in self._power_switches(name):
                    caller = self._nodes[next(iter(answering))]
                    if name not in answering:
                        caller = self._node_allowed_to_use([device], name, answering)
                    if self._call_agent(device, name, caller, "status").code == OFF:
                        result = self._call_agent(device, name, caller, "on")
                        by_hand = (
                            f"{message(result.stdout)}; switch {name} on at {self.located(name)}"
                        )
                        yield f"{device.id}: {'switched the power on' if result.ok else by_hand}"

    def command(self, name: str, action: Action) -> str:
        """Return the shell command that does `action` on each power supply of node `name`."""
        return " && ".join(call(device, name, action) for device in self._power_switches(name))

    def is_running(self, name: str) -> bool:
        """Return whether any device reports node `name` as on. Raises LabError if one is silent."""
        operator = self.operator(name)
        codes = {
            device.id: self._shell.run(operator, call(device, name, "status")).code
            for device in self._power_switches(name)
        }
        for device_id, code in codes.items():
            if code not in (ON, OFF):
                way_out = f"try `stonith_admin --query {device_id}` on {operator}"
                raise LabError(f"{device_id} does not report the power of {name}; {way_out}")
        return ON in codes.values()

    def power_off(self, name: str) -> None:
        """Switch node `name` off. Raises Unsupported unless it is a victim of a power cut."""
        if name not in self._victims:
            raise Unsupported(f"only an allowed power-cut switches {name} off")
        self._switch(name, "off")

    def power_on(self, name: str) -> None:
        """Switch node `name` on, in several attempts: Pacemaker's reboot may occupy the device."""
        for pause_s in PAUSES_S:
            with suppress(LabError):
                self._switch(name, "on")
                return
            lab_time.sleep(pause_s)
        self._switch(name, "on")

    def pause(self, *_: object, **__: object) -> NoReturn:
        """Raise Unsupported, since a fence device cannot pause a node.

        Only a hypervisor can do that, or the rest of `Power`.
        """
        raise Unsupported("a fence device only switches the power")

    unpause = is_paused = subscribe = unsubscribe = pause

    def _switch(self, name: str, action: Action) -> None:
        """Have each device of node `name` do `action`. Raises LabError if one fails."""
        operator = self.operator(name)
        for device in self._power_switches(name):
            if not (result := self._call_agent(device, name, operator, action)).ok:
                raise LabError(
                    f"{device.id} did not switch {name} {action}: {message(result.stdout)}"
                )

    def _ask_status(self, device: Resource, name: str, caller: Node) -> Result:
        """Ask `device`, from the node `caller`, for the status of node `name`."""
        return self._shell.run(caller, agent_call.status(self._site, device, name))

    def _call_agent(self, device: Resource, name: str, caller: Node, action: Action) -> Result:
        """Run the agent of `device` on `caller`, to do `action` to node `name`."""
        return self._shell.run(
            caller, agent_call.without_secrets(device, call(device, name, action))
        )

    def _node_allowed_to_use(
        self, devices: list[Resource], name: str, among: Collection[str]
    ) -> Node:
        """Return a node from `among`, other than `name`, from which none of `devices` is banned."""
        for other in among:
            if other == name:
                continue
            if not any(locations.ban(self._site, device.id, other) for device in devices):
                return self._nodes[other]
        raise Unsupported(f"no other node may use all fence devices of {name}")

    def _all_devices(self, name: str) -> list[Resource]:
        """Return the fence devices of node `name`, from all fencing levels."""
        return fencing.of(self._site, name, self._site.nodes).devices

    def _power_switches(self, name: str) -> list[Resource]:
        """Return the devices of the first fencing level that switches the power of node `name`."""
        for level in fencing.of(self._site, name, self._site.nodes).levels:
            devices = [device for device in level if device.type not in fence_device.HELPERS]
            if all(switches(self._site, device, name) for device in devices):
                return devices
        raise Unsupported(f"no fence device is known to switch the power of {name} off and on")
