"""How clients reach a service that is not the lab's: in an inventory, or in the user's own VM."""

import re
from collections.abc import Iterable
from typing import Any, Literal
from urllib.parse import SplitResult, urlsplit

from pydantic import Field

from quorate.plan.elements import Guest, ProbedGuest
from quorate.plan.lab_elements import PROBES, GuestPlan, ServiceName
from quorate.plan.strict_yaml import StrictModel

HOST = r"^[A-Za-z0-9][A-Za-z0-9.:_-]{0,252}$"
"""An address or a host name. The pattern excludes what SSH would read as an option or a user."""
USUAL_PORTS = {
    5432: "postgresql",
    3306: "mysql",
    6379: "redis",
    25: "smtp",
    587: "smtp",
    143: "imap",
    110: "pop3",
    21: "ftp",
}
"""At these ports, `tcp://` asks the server whether it serves."""
NO_SERVER: dict[str, Literal["port", "ping"]] = {"connect": "port", "ping": "ping"}
OTHER_NAMES = {"mariadb": "mysql"}
WITH_PORT = ("tcp", "connect", *dict.fromkeys(USUAL_PORTS.values()), *OTHER_NAMES)


class Probed(StrictModel):
    """How the clients of one Pacemaker resource reach it."""

    probe: str = Field(description=PROBES)
    write: list[ServiceName] = Field(default=[], description="services to write to, as [redis]")
    password_file: str = Field(default="", description="the path of a file with the password")

    @classmethod
    def of(cls, vm: GuestPlan) -> Probed:
        """Return how clients reach the user's own VM."""
        return cls(probe=vm.probe, write=[*vm.write], password_file=vm.password_file)

    def guest(self, services: Iterable[str], like: Guest | None = None) -> ProbedGuest:
        """Return a guest with this probe and `services`, and any other fields of `like`."""
        keys: dict[str, Any] = dict(like or Guest(address=self.host), services=tuple(services))
        guest = ProbedGuest(**keys, probe=self.probe, password_file=self.password_file)
        return guest.named(like.name) if like else guest

    @property
    def url(self) -> SplitResult:
        """The parts of `probe`."""
        return urlsplit(self.probe)

    @property
    def host(self) -> str:
        """The only address that gets requests for this resource."""
        return self.url.hostname or ""

    @property
    def protocol(self) -> str:
        """What the server at the probe's port speaks: a value of `USUAL_PORTS`, or ""."""
        scheme, port = self.url.scheme, self.url.port
        if not port:
            return ""
        protocol = USUAL_PORTS.get(port, "") if scheme == "tcp" else OTHER_NAMES.get(scheme, scheme)
        return protocol if protocol in USUAL_PORTS.values() else ""

    @property
    def mistake(self) -> str:
        """The wrong part of `probe` and its fix, or "". It quotes no part: one may be secret."""
        if not self.probe:
            return f"missing; write {PROBES}"
        if not self.probe.isprintable():
            return "it has a control character, such as a tab or a line break; remove that"
        if not re.match(r" *[A-Za-z][A-Za-z0-9+.-]*://", self.probe):
            return f"it does not begin with a scheme such as tcp://; write {PROBES}"
        try:
            url = self.url
        except ValueError:
            return "its host has wrong brackets; write an IPv6 address as [2001:db8::1]"
        if mistake := _wrong_host_or_port(url):
            return mistake
        return "" if url.scheme in ("http", "https") else _wrong_for_scheme(url)


def probed_by(guests: Iterable[Guest]) -> dict[str, Literal["port", "ping"]]:
    """Return "port" or "ping" for each of `guests` whose probe asks no server, by name."""
    schemes = {
        guest.name: urlsplit(guest.probe).scheme
        for guest in guests
        if isinstance(guest, ProbedGuest)
    }
    return {name: NO_SERVER[scheme] for name, scheme in schemes.items() if scheme in NO_SERVER}


def _wrong_host_or_port(url: SplitResult) -> str:
    """Return what is wrong with the host or the port of `url`, or ""."""
    if url.netloc.rpartition("@")[2].count(":") > 1 and "[" not in url.netloc:
        return "its host has colons; write an IPv6 address in brackets, as [2001:db8::1]"
    if not re.match(HOST, url.hostname or ""):
        return "its host is missing or malformed; write an address or a host name after ://"
    try:
        has_port = url.port != 0
    except ValueError:
        has_port = False
    return "" if has_port else "its port is wrong; write a number from 1 to 65535"


def _wrong_for_scheme(url: SplitResult) -> str:
    """Return what `url` has or lacks that its scheme, which is not HTTP, rules out; or ""."""
    if url.username or url.password:
        return "it has a login; remove that, and write `password_file` for a database"
    if url.path not in ("", "/") or url.query:
        return "it has a path or a query, which only http:// and https:// take; remove it"
    if url.port and url.scheme not in WITH_PORT:
        return f"its scheme takes no port; remove the port, or write one of {', '.join(WITH_PORT)}"
    if not url.port and url.scheme in ("tcp", "connect"):
        return f"its port is missing; write {url.scheme}://HOST:PORT"
    return ""
