"""Commands for bash that call a fence agent on a node, as Pacemaker would.

The node reads the device's parameters itself, so no password leaves it.
"""

import re
import shlex
from typing import Literal

from quorate.site.fencing import device as fence_device, levels as fencing
from quorate.site.read.cib import Resource
from quorate.site.secrets import MASK
from quorate.site.site import Site

Action = Literal["on", "off", "status"]
NO_SWITCH = re.compile(r"sbd|scsi|mpath|watchdog|sanlock|brocade|sanbox|_mds|ifmib|dummy|legacy")
"""Agents that cut a node off or reset it. They cannot switch it on."""
NOT_PASSED = re.compile(r"pcmk_.*|action|delay|provides|priority|stonith-timeout")
SECRETS = "/var/lib/pacemaker/lrm/secrets"
"""Where cibsecret(8) keeps a parameter."""
SAVED_CIB = "/var/lib/pacemaker/cib/cib.xml"
"""For a node on which Pacemaker does not run."""
AS_FENCER = "PCMK_service=pacemaker-fenced timeout --foreground 100"
"""With this variable, an agent has no timeouts of its own, such as 5 s for a login."""
WITHOUT_SECRETS = """\
{{ {call}; }} 2>&1 | {{ text=$(cat); for p in {names}; do
    v=$({value}) || exit; text=${{text//"$v"/'{mask}'}}
done; echo "$text"; }}; exit ${{PIPESTATUS[0]}}"""


def switches(site: Site, device: Resource, node: str) -> bool:
    """Return whether `device` is known to switch the power of `node` off and on."""
    if not device.type.startswith("fence_") or NO_SWITCH.search(device.type):
        return False
    if fence_device.is_for_one_machine(device):
        return fencing.targets(site, device) == [node]
    return not fencing.is_doubtful(site, device, node)


def account(device: Resource) -> str:
    """Return the user and the address of a device's login. Several devices may share them."""
    user = device.param("username") or device.param("login") or device.param("userid")
    host = fence_device.address(device) or (device.type if user else device.id)
    return f"{user.lower()}@{host}:{device.param('ipport')}".strip("@:")


def status(site: Site, device: Resource, node: str) -> str:
    """Return a command that asks for the power of `node`, or else for the health of `device`."""
    if switches(site, device, node):
        return without_secrets(device, call(device, node, "status"))
    return without_secrets(device, f"stonith_admin --query {shlex.quote(device.id)}")


def call(device: Resource, node: str, action: Action) -> str:
    """Return a command that calls the agent of `device`, with its parameters on standard input."""
    names = shlex.join(name for name in device.params if not NOT_PASSED.fullmatch(name))
    value, arguments = _print_parameter(device), [f"action={action}"]
    argument = device.params["pcmk_host_argument"].text or "plug"
    if argument != "none" and not fence_device.is_for_one_machine(device):
        arguments.append(f"{argument}={fence_device.host_map(device).get(node.lower(), node)}")
    # An agent with a missing address would switch its default device.
    read_parameters = f'for p in {names}; do v=$({value}) || exit 1; echo "$p=$v"; done'
    print_input = f'printf "%s\\n" {shlex.join(arguments)} "$given"'
    return f"given=$({read_parameters}) && {print_input} | {AS_FENCER} {shlex.quote(device.type)}"


def without_secrets(device: Resource, command: str) -> str:
    """Return `command` with the passwords of `device` masked in its output."""
    secret_names = (key for key, value in device.params.items() if MASK in value.text)
    words = {"names": shlex.join(secret_names), "value": _print_parameter(device), "mask": MASK}
    return WITHOUT_SECRETS.format(call=command, **words)


def _print_parameter(device: Resource) -> str:
    """Return a command that prints the parameter `$p` of `device`."""
    resource = shlex.quote(device.id)
    get = f"crm_resource -r {resource} -g $p"
    return f"exec 2>/dev/null; cat {SECRETS}/{resource}/$p || {get} || CIB_file={SAVED_CIB} {get}"
