"""Values that do not reach Pacemaker as they were meant."""

import re
from functools import partial
from itertools import product

from quorate.site.edits.cib import cib_value, renamed_parameter
from quorate.site.edits.fix import FixLabel
from quorate.site.fencing import levels as fencing
from quorate.site.names import QUOTES, quotable
from quorate.site.read.cib import Resource, Value
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.remarks import hits_of_remarks
from quorate.site.rules.rule import rule
from quorate.site.site import Site

PLAIN = re.compile(
    r"pcmk_\w+|ip|ipaddr|plug|port|nic|cidr_netmask|host_?list|config|xmfile|hypervisor"
    r"|drbd_resource|device|directory|fstype|vgname|lvname|volgrpname"
)
"""Parameters with names, numbers or paths. In a password or a command, a quote may be meant."""
FOR_DEVICE = {"stonith-timeout": "pcmk_reboot_timeout", "stonith-action": "pcmk_reboot_action"}
UNQUOTE = FixLabel("Take the quotes out of the value", "The resource restarts.")
DEVICE_PARAMETER = FixLabel(
    "Give the fence device its own parameter for the option",
    "The value was ignored so far, and takes effect.",
)


@rule("error")
def typographic_character(site: Site) -> Hits:
    """A file for a program has a curly quote, a long dash or a no-break space.

    Web pages and office programs make them. The program refuses them, or takes them for a part of
    the value.

    Type the character again in a text editor.
    """
    return hits_of_remarks(site, site.files.typeset)


@rule("error", explains=["fencing"], fix=UNQUOTE)
def quotes_in_value(site: Site) -> Hits:
    """A value holds quotes.

    They count as a part of the name, number or path. A fence device does not find its node or plug,
    and another resource does not start.

    Quote it only once, with straight quotes: `crm_resource -r ID -p NAME -v VALUE`. That restarts
    the resource.
    """
    for resource in site.resources:
        for name, value in resource.params.items():
            if not _holds_quotes(resource, name, value):
                continue
            bare = QUOTES.sub("", value.text)
            if quotable(bare) != bare:  # it may be a secret
                bare = ""
            yield Hit(
                value.place,
                f"{name} of {resource.id} holds quotes",
                Subject(resource.id, part=name),
                names={"ID": resource.id, "NAME": name, "VALUE": bare},
                edits=partial(cib_value, site, "param", resource.id, name, bare) if bare else None,
            )


def _holds_quotes(resource: Resource, name: str, value: Value) -> bool:
    """Return whether the `value` of the parameter `name` has quotes that are probably a mistake."""
    text = value.text
    if resource.type.startswith("fence_") and not name.startswith("pcmk_"):
        text = text.strip('"')  # fence agents take double quotes off their own parameters
    is_path_or_option = text.startswith(("/", "-", "UUID=", "LABEL="))
    return bool(PLAIN.fullmatch(name) and QUOTES.search(text)) and not is_path_or_option


@rule("warning", fix=DEVICE_PARAMETER)
def fence_option_misplaced(site: Site) -> Hits:
    """An option of the cluster stands among the parameters of a fence device.

    Pacemaker ignores it there, and uses that of the cluster.

    Type `crm_resource -r DEVICE -p PARAMETER -v VALUE`, and then `crm_resource -r DEVICE -d
    OPTION`.
    """
    for device, (option, parameter) in product(fencing.devices(site), FOR_DEVICE.items()):
        value = device.params[option]
        if value and device.type.startswith("fence_"):
            yield Hit(
                value.place,
                f"{device.id}: {value}; a device has {parameter}",
                Subject(device.id, part=option),
                names={
                    "DEVICE": device.id,
                    "PARAMETER": parameter,
                    "OPTION": option,
                    "VALUE": quotable(value.text).rstrip(" …"),
                },
                edits=partial(renamed_parameter, site, device, option, parameter),
            )
