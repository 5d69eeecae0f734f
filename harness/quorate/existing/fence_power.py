"""The power of the nodes, switched by the cluster's own fence agents on another node.

The agent is called directly. `stonith_admin` would tell Pacemaker, which then need not notice the
loss. The node reads the device's parameters itself, so no password leaves it.
"""

import re
import shlex
from collections.abc import Collection, Mapping
from contextlib import suppress
from typing import Literal, NoReturn

from quorate import lab_time
from quorate.errors import LabError
from quorate.plan.elements import Node
from quorate.site import fence_device, fencing, locations
from quorate.site.read.cib import Resource
from quorate.site.site import Site
from quorate.target.target import Shell, Unsupported

Action = Literal["on", "off", "status"]
ON, OFF = 0, 2
"""Exit codes of an agent's action `status`."""
PAUSES_S = (5, 10, 20)
NO_SWITCH = re.compile(r"sbd|scsi|mpath|watchdog|sanlock|brocade|sanbox|_mds|ifmib|dummy|legacy")
"""Agents that cut a node off or reset it. They cannot switch it on."""
NOT_PASSED = re.compile(r"pcmk_.*|action|delay|provides|priority|stonith-timeout")
SECRETS = "/var/lib/pacemaker/lrm/secrets"
"""Where cibsecret(8) keeps a parameter."""


class FencePower:
    """A `Power`. Each method raises Unsupported for a node whose devices switch no power."""

    def __init__(
        self, site: Site, shell: Shell, nodes: Mapping[str, Node], victims: Collection[str]
    ) -> None:
        """Only `victims` can be switched off."""
        self._victims = victims
        self._site, self._shell, self._nodes = site, shell, nodes

    def operator(self, name: str) -> Node:
        """Return the node that switches this one."""
        devices = self._devices(name)
        for other in (other for other in self._nodes if other != name):
            if not any(locations.ban(self._site, device.id, other) for device in devices):
                return self._nodes[other]
        raise Unsupported(f"no other node may use all fence devices of {name}")

    def command(self, name: str, action: Action) -> str:
        """Return the command for the operator. A node may have two power supplies."""
        return " && ".join(_call(device, name, action) for device in self._devices(name))

    def is_running(self, name: str) -> bool:
        """See `Power.is_running`. Raises LabError if a device does not answer."""
        operator = self.operator(name)
        codes = {
            device.id: self._shell.run(operator, _call(device, name, "status")).code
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
        """An agent's own message may quote its password."""
        operator, command = self.operator(name), self.command(name, action)
        if not self._shell.run(operator, command).ok:
            raise LabError(f"{name} was not switched {action}; try on {operator}: {command}")

    def _devices(self, name: str) -> list[Resource]:
        for level in fencing.of(self._site, name, self._site.nodes).levels:
            devices = [one for one in level if one.type not in fence_device.HELPERS]
            if all(self._switches(device, name) for device in devices):
                return devices
        raise Unsupported(f"no fence device is known to switch the power of {name} off and on")

    def _switches(self, device: Resource, name: str) -> bool:
        if not device.type.startswith("fence_") or NO_SWITCH.search(device.type):
            return False
        if fence_device.is_for_one_machine(device):
            return fencing.targets(self._site, device) == [name]
        return not fencing.is_doubtful(self._site, device, name)


def _call(device: Resource, node: str, action: Action) -> str:
    """Return a call of the agent with its parameters on standard input, as Pacemaker does it."""
    names = shlex.join(name for name in device.params if not NOT_PASSED.fullmatch(name))
    resource, fixed = shlex.quote(device.id), [f"action={action}"]
    argument = device.params["pcmk_host_argument"].text or "plug"
    if argument != "none" and not fence_device.is_for_one_machine(device):
        fixed.append(f"{argument}={fence_device.host_map(device).get(node.lower(), node)}")
    value = f"cat {SECRETS}/{resource}/$p 2>/dev/null || crm_resource -r {resource} -g $p"
    # An agent with a missing address would switch its default device.
    read = f'for p in {names}; do v=$({value}) || exit 1; echo "$p=$v"; done'
    given = f'printf "%s\\n" {shlex.join(fixed)} "$given"'
    return f"given=$({read}) && {given} | {shlex.quote(device.type)}"
