"""Values that do not reach Pacemaker as they were meant."""

import re

from quorate.site.fencing import levels as fencing
from quorate.site.names import QUOTES, quotable
from quorate.site.rules.rule import Hits, rule
from quorate.site.site import Site

PLAIN = re.compile(
    r"pcmk_\w+|ip|ipaddr|plug|port|nic|cidr_netmask|host_?list|config|xmfile|hypervisor"
    r"|drbd_resource|device|directory|fstype|vgname|lvname|volgrpname"
)
"""Parameters with names, numbers or paths. In a password or a command, a quote may be meant."""
FOR_DEVICE = {"stonith-timeout": "pcmk_reboot_timeout", "stonith-action": "pcmk_reboot_action"}


@rule("error")
def typographic_character(site: Site) -> Hits:
    """A file for a program has a curly quote, a long dash or a no-break space.

    Web pages and office programs make them. The program refuses them, or takes them for a part of
    the value.

    Type the character again in a text editor.
    """
    yield from site.files.typeset


@rule("error", explains=["fencing"])
def quotes_in_value(site: Site) -> Hits:
    """A value holds quotes.

    They count as a part of the name, number or path. A fence device does not find its node or plug,
    and another resource does not start.

    Quote it only once, with straight quotes: `crm_resource -r ID -p NAME -v VALUE`. That restarts
    the resource.
    """
    for resource in site.resources:
        for name, value in resource.params.items():
            # Fence agents take double quotes off their own parameters.
            strips = resource.type.startswith("fence_") and not name.startswith("pcmk_")
            text = value.text.strip('"') if strips else value.text
            is_path_or_option = text.startswith(("/", "-", "UUID=", "LABEL="))
            if PLAIN.fullmatch(name) and QUOTES.search(text) and not is_path_or_option:
                bare = QUOTES.sub("", value.text)
                names = {"ID": resource.id, "NAME": name, "VALUE": bare * (quotable(bare) == bare)}
                yield value.place, f"{name} of {resource.id} holds quotes", names


@rule("warning")
def fence_option_misplaced(site: Site) -> Hits:
    """An option of the cluster stands among the parameters of a fence device.

    Pacemaker ignores it there, and uses that of the cluster.

    Type `crm_resource -r DEVICE -p PARAMETER -v VALUE`, and then `crm_resource -r DEVICE -d
    OPTION`.
    """
    for device in fencing.devices(site):
        for option, parameter in FOR_DEVICE.items():
            if (value := device.params[option]) and device.type.startswith("fence_"):
                names = {"DEVICE": device.id, "PARAMETER": parameter, "OPTION": option}
                text = f"{device.id}: {value}; a device has {parameter}"
                yield value.place, text, names | {"VALUE": quotable(value.text).rstrip(" …")}
