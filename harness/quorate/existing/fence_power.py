"""The power of the nodes, switched by the cluster's own fence agents on another node.

The agent is called directly. `stonith_admin` would tell Pacemaker, which then need not notice the
loss. The node reads the device's parameters itself, so no password leaves it.
"""

import re
import shlex
from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress
from typing import Literal, NoReturn

from quorate import lab_time
from quorate.errors import LabError
from quorate.plan.elements import Node
from quorate.site import fence_device, fencing, locations
from quorate.site.read.cib import Resource
from quorate.site.secrets import MASK, masked
from quorate.site.site import Site
from quorate.target.shell import Result, Unreachable
from quorate.target.target import Shell, Unsupported

Action = Literal["on", "off", "status"]
ON, OFF = 0, 2
"""Exit codes of an agent's action `status`."""
PAUSES_S = (5, 10, 20)
NO_SWITCH = re.compile(r"sbd|scsi|mpath|watchdog|sanlock|brocade|sanbox|_mds|ifmib|dummy|legacy")
"""Agents that cut a node off or reset it. They cannot switch it on."""
NO_BOOT = re.compile(r"scsi|mpath|brocade|sanbox|_mds|ifmib")
"""Those of them that leave it running."""
NOT_PASSED = re.compile(r"pcmk_.*|action|delay|provides|priority|stonith-timeout")
SECRETS = "/var/lib/pacemaker/lrm/secrets"
"""Where cibsecret(8) keeps a parameter."""
SAVED_CIB = "/var/lib/pacemaker/cib/cib.xml"
"""For a node on which Pacemaker does not run."""
WITHOUT_SECRETS = """\
{{ {call}; }} 2>&1 | {{ text=$(cat); for p in {names}; do
    v=$({value}) || exit; text=${{text//"$v"/'{mask}'}}
done; echo "$text"; }}; exit ${{PIPESTATUS[0]}}"""
"""An agent's message may quote its password."""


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
        for name in self._nodes:
            for device in self._all_devices(name):
                user = self._user([device], name, self._nodes)
                answer = self._status(device, name, user)
                if not answer.ok:  # Pacemaker's monitor may have had the device's only login
                    lab_time.sleep(PAUSES_S[0])
                    answer = self._status(device, name, user)
                where = " at ".join(filter(None, (device.id, fence_device.address(device))))
                if answer.code == OFF and self._switches(device, name):
                    yield f"{where} reports that {name} is off, but it runs; check address and plug"
                elif not answer.ok:
                    fix = "check its address, user and password"
                    yield f"{where} gives {user} no status of {name} ({_message(answer)}); {fix}"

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
                        by_hand = f"{_message(done)}; switch {name} on at {self.located(name)}"
                        yield f"{device.id}: {'switched the power on' if done.ok else by_hand}"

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
        operator = self.operator(name)
        for device in self._devices(name):
            if not (done := self._ask(device, name, operator, action)).ok:
                raise LabError(f"{device.id} did not switch {name} {action}: {_message(done)}")

    def _status(self, device: Resource, name: str, user: Node) -> Result:
        if self._switches(device, name):
            return self._ask(device, name, user, "status")
        return self._run(device, user, f"stonith_admin --query {shlex.quote(device.id)}")

    def _ask(self, device: Resource, name: str, user: Node, action: Action) -> Result:
        return self._run(device, user, _call(device, name, action))

    def _run(self, device: Resource, user: Node, call: str) -> Result:
        secret = (key for key, value in device.params.items() if MASK in value.text)
        words = {"names": shlex.join(secret), "value": _value(device), "mask": MASK}
        return self._shell.run(user, WITHOUT_SECRETS.format(call=call, **words))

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
    value, fixed = _value(device), [f"action={action}"]
    argument = device.params["pcmk_host_argument"].text or "plug"
    if argument != "none" and not fence_device.is_for_one_machine(device):
        fixed.append(f"{argument}={fence_device.host_map(device).get(node.lower(), node)}")
    # An agent with a missing address would switch its default device.
    read = f'for p in {names}; do v=$({value}) || exit 1; echo "$p=$v"; done'
    given = f'printf "%s\\n" {shlex.join(fixed)} "$given"'
    return f"given=$({read}) && {given} | {shlex.quote(device.type)}"


def _value(device: Resource) -> str:
    """Return a command that prints the parameter `$p`."""
    resource = shlex.quote(device.id)
    get = f"crm_resource -r {resource} -g $p"
    return f"exec 2>/dev/null; cat {SECRETS}/{resource}/$p || {get} || CIB_file={SAVED_CIB} {get}"


def _message(answer: Result) -> str:
    """Return an agent's last lines, without their times."""
    lines = (re.sub(r"^[\d ,:-]*(ERROR: )?", "", line) for line in answer.stdout.splitlines())
    return masked(" ".join([*dict.fromkeys(filter(None, lines))][-2:])) or "no message"
