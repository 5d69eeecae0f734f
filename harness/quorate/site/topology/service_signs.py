"""What shows on a node that a service without a VM runs there. See `Guest.signs`."""

import re
from collections.abc import Iterator
from ipaddress import ip_address

from quorate.plan.elements import SIGN
from quorate.site.read.cib import Resource
from quorate.site.site import Site

ADDRESSES = {"IPaddr": "ip", "IPaddr2": "ip", "IPv6addr": "ipv6addr"}
"""By agent: the parameter with the address."""
PIDFILES = {
    "apache": ("/run/apache2/apache2.pid", "/run/httpd/httpd.pid"),
    "nginx": ("/run/nginx.pid",),
}
"""By agent: where distributions have the pid file of a server with the default configuration."""
DEFAULT_CONFIGURATIONS = (
    "/etc/apache2/apache2.conf",
    "/etc/httpd/conf/httpd.conf",
    "/etc/nginx/nginx.conf",
)
UNIT_TYPES = (".service", ".socket", ".mount", ".timer", ".path", ".target")


def signs_of(site: Site, resource: Resource) -> list[str]:
    """Return the signs of `resource` and of all that it must run with. A clone has none."""
    if resource.is_clone:
        return []
    leaders = site.constraints.firm_colocations.leaders(resource.id)
    parts = [resource, *(site.cib.resources[end.id] for end in leaders)]
    signs = (
        sign for part in reversed(parts) if not part.is_clone for sign in _signs_by_agent(part)
    )
    return [sign for sign in dict.fromkeys(signs) if re.fullmatch(SIGN, sign)]


def _signs_by_agent(resource: Resource) -> Iterator[str]:
    """Yield the address, mount, unit or pid file that `resource` has where it runs."""
    agent, params = resource.type, resource.params
    # With `lvs_support`, a stop moves the address to the loopback interface.
    if agent in ADDRESSES and not params["lvs_support"].on:
        if _is_address(address := params[ADDRESSES[agent]].text):
            yield f"address {address}"
    elif agent == "Filesystem":
        yield f"mount {params['directory'].text}"
    elif resource.standard in ("systemd", "service"):
        yield f"unit {agent}" if agent.endswith(UNIT_TYPES) else f"unit {agent}.service"
    elif pidfile := params["pid"] or params["pidfile"]:
        if pidfile.text.startswith(("/run/", "/var/run/")):  # any other may be on shared storage
            yield f"pidfile {pidfile.text}"
    elif params["configfile"].is_("", *DEFAULT_CONFIGURATIONS):
        yield from (f"pidfile {file}" for file in PIDFILES.get(agent, ()))


def _is_address(text: str) -> bool:
    """Return whether `text` is an IPv4 or IPv6 address."""
    try:
        ip_address(text)
    except ValueError:
        return False
    return True
