"""How clients reach a service that is not the lab's: in an inventory, or in the user's own VM."""

import re
from urllib.parse import SplitResult, urlsplit

from pydantic import Field

from quorate.plan.lab_elements import PROBES, ServiceName
from quorate.plan.strict_yaml import StrictModel

HOST = r"^[A-Za-z0-9][A-Za-z0-9.:_-]{0,252}$"
"""An address or a host name. The pattern excludes what SSH would read as an option or a user."""


class Probed(StrictModel):
    """How the clients of one Pacemaker resource reach it."""

    probe: str = Field(description=PROBES)
    write: list[ServiceName] = Field(default=[], description="services to write to, as [redis]")

    @property
    def url(self) -> SplitResult:
        """The parts of `probe`."""
        return urlsplit(self.probe)

    @property
    def host(self) -> str:
        """The only address that gets requests for this resource."""
        return self.url.hostname or ""

    @property
    def is_valid(self) -> bool:
        """Whether `probe` has one of the forms of `PROBES`."""
        try:
            url, port = self.url, self.url.port
        except ValueError:
            return False
        if not (url.scheme and re.match(HOST, self.host) and self.probe.isprintable()):
            return False
        is_bare = url.path in ("", "/") and not url.username
        fits = url.scheme in ("tcp", "mysql") if port else url.scheme != "tcp"
        return url.scheme in ("http", "https") or (is_bare and fits)
