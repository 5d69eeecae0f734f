"""The servers that Quorate knows: their ports, their processes, and the test of their start."""

import re
import shlex
from collections.abc import Iterator
from typing import NamedTuple

from quorate.site.once import once
from quorate.site.pacemaker import cib_status
from quorate.site.read.cib import Resource
from quorate.site.read.listeners import Listener
from quorate.site.site import Site
from quorate.site.takeover import start_requirements


class Server(NamedTuple):
    """A kind of server."""

    names: str
    """A pattern for its agents and units."""
    programs: str
    """A pattern for its processes."""
    test: str = ""
    """`of_TEST` in collect_starts.sh. After `plain` comes a command that needs no argument."""
    port: int = 0


SERVERS = (
    Server("apache2?|httpd", "apache2|httpd.*", "apache", 80),
    Server("nginx", "nginx", "nginx", 80),
    Server("haproxy", "haproxy", "haproxy"),
    Server("mysqld?|mariadb|galera", "mysqld|mariadbd", "mysql", 3306),
    Server("pgsql(ms)?|postgresql.*", "postgres|postmaster", "postgres", 5432),
    Server("redis(-server)?", "redis-server", "redis", 6379),
    Server("nfs-?(kernel-)?server|exportfs", "nfsd", port=2049),
    Server("smbd?", "smbd", "plain testparm -s", 445),
    Server("iSCSITarget", "tgtd", port=3260),
    Server("postfix.*", "master", "postfix", 25),
    Server("named|bind9", "named", "plain named-checkconf", 53),
    Server("unbound", "unbound", "plain unbound-checkconf", 53),
    Server("dnsmasq", "dnsmasq", "plain dnsmasq --test", 53),
    Server("dovecot", "dovecot", "plain doveconf -n"),
)
ADDRESSES = ("IPaddr", "IPaddr2", "IPv6addr")
NO_SERVER = re.compile(r"IPaddr|IPv6addr|Filesystem|LVM|drbd|Route|IPsrcaddr|symlink|ping|Dummy")
NO_SERVICE = re.compile(r"sshd|pacemaker|corosync|pcsd|rpc\.|rpcbind")
"""Programs that listen beside a service."""


def kind_of(resource: Resource) -> Server | None:
    """Return the entry of `SERVERS` for the server that `resource` starts, or None."""
    name = resource.type.removesuffix(".service")
    return next((server for server in SERVERS if re.fullmatch(server.names, name)), None)


def may_serve(resource: Resource) -> bool:
    """Return whether a resource may start a process on its node."""
    is_other = resource.is_fence_device or resource.is_guest or NO_SERVER.match(resource.type)
    in_bundle = any(parent.tag == "bundle" for parent in resource.parents)
    return not (is_other or in_bundle or resource.is_stopped)


@once
def _running_copies(site: Site) -> set[cib_status.Copy]:
    """Return each resource and node on which the CIB's status shows it as running."""
    return cib_status.running(site.cib.root)


def runs_on(site: Site, resource: Resource) -> list[str]:
    """Return the nodes that were read, and run a resource now."""
    return [node for node in site.running if (resource.id, node) in _running_copies(site)]


def owns_socket(site: Site, resource: Resource, node: str, listener: Listener) -> bool:
    """Return whether `listener` on `node` is a socket of the server that `resource` starts."""
    if kind := kind_of(resource):
        in_kernel = not listener.program and listener.port == kind.port
        return in_kernel or bool(re.fullmatch(kind.programs, listener.program))
    if unit := start_requirements.unit_of(resource):
        loaded_unit = site.running[node].units.get(unit)
        return f"{listener.unit}.service" in (
            loaded_unit["Names"].text.split() if loaded_unit else [unit]
        )
    is_known = any(re.fullmatch(server.programs, listener.program) for server in SERVERS)
    return listener.unit == "pacemaker" and not (is_known or NO_SERVICE.match(listener.program))


def tests(site: Site, resource: Resource) -> Iterator[list[str]]:
    """Yield the words of each call in collect_starts.sh that tests whether `resource` can start."""
    if resource.standard == "systemd":
        yield ["unit", start_requirements.unit_of(resource)]
    kind, file = kind_of(resource), start_requirements.configuration_of(resource)
    if not (kind and kind.test) or (file and start_requirements.is_on_storage(site, file)):
        return
    sealed = "sealed", start_requirements.unit_of(resource)
    if kind.test.startswith("plain"):
        if not file:
            yield [*sealed, *kind.test.split()]
    else:
        yield [*sealed, f"of_{kind.test}", file, *_test_arguments(kind, resource)]


def _test_arguments(kind: Server, resource: Resource) -> list[str]:
    """Return the arguments of a server's test in collect_starts.sh, by `resource`."""

    def value(*names: str) -> str:
        """Return the value of the first of the parameters `names` that the resource sets, or ""."""
        return next(filter(None, (resource.params[name].text for name in names)), "")

    program, user = value("httpd", "bin", "binpath"), value("user", "pgdba", "system_user")
    if kind.test == "apache":
        status = ["-DSTATUS"] if resource.standard == "ocf" else []
        # Any other option might start the server.
        defined = re.findall(r"-D ?\w+|-d /\S+", value("options"))
        return [program, value("envfiles"), *status, *shlex.split(" ".join(defined))]
    if kind.test == "postgres":
        folder = value("bindir") or value("pgctl").rpartition("/")[0]
        return [folder and f"{folder}/postgres", user, value("pgdata")]
    if kind.test == "haproxy" and resource.standard == "ocf":
        main = value("conffile") or "/etc/haproxy/haproxy.cfg"
        return [program, f"-f {main} {value('extraconf')}"]
    return [program, user, value("datadir")]
