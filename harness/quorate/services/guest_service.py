"""A service from Debian's packages: how a guest runs its server, and how a client uses it."""

from abc import ABC, abstractmethod
from collections.abc import Mapping
from contextlib import ExitStack
from datetime import timedelta
from typing import ClassVar

from quorate import lab_time
from quorate.record.events.client import Terms
from quorate.services.connection import RefusedError

GREETING = "quorate"
"""What the readers of the shipped services expect."""
USER = PASSWORD = "quorate"
"""The account of the shipped services. Nothing outside the lab can reach a guest."""


class GuestService(ABC):
    """A service that a plan can list for a guest. The class is the server, an instance one client.

    A client connects at its first request. It gets one request at a time. After an error it is
    closed and a new one takes its place, so it needs no code to reconnect.

    Example:
        class Etcd(GuestService):
            kind, packages = "etcd", ("etcd-server",)
            start = "exec etcd --data-dir /var/lib/etcd"
            ...

        add_service(Etcd)
    """

    kind: ClassVar[str]
    """Its name in a plan and in the report."""

    packages: ClassVar[tuple[str, ...]] = ()
    """Debian's packages with the server."""
    files: ClassVar[Mapping[str, str]] = {}
    """Files for the guest's image, by their absolute paths."""
    setup: ClassVar[str] = ""
    """A script for `sh -e` that runs once in the image, with no network but loopback."""
    start: ClassVar[str | tuple[str, ...]]
    """A script for `sh -e` that runs the server in the foreground until SIGTERM, or one for each of
    several servers. `$QUORATE_SYNC` is `no` if the plan's `guest_disk.servers_sync` is false."""

    period: ClassVar[timedelta] = timedelta(milliseconds=960)
    """Time between two reads, and between two writes."""
    timeout: ClassVar[timedelta] = timedelta(seconds=4)
    """A later answer does not count. It includes connection and login."""
    errors: ClassVar[tuple[type[Exception], ...]] = ()
    """What the client library raises when the server fails, beside `OSError` and `RefusedError`.
    Any other exception is a mistake of the client, and makes the test invalid."""

    keeps_order: ClassVar[bool] = True
    """Whether `read_all` returns the entries in the order in which they were written."""
    may_duplicate: ClassVar[bool] = False
    """Whether an entry may arrive twice."""
    delivery: ClassVar[timedelta] = timedelta()
    """How long an acknowledged entry may stay in a queue before `read_all` returns it."""

    def __init__(self, address: str) -> None:
        self.address = address
        self.timeout_s = lab_time.machine_s(self.timeout)
        """The timeout for the client library, in seconds of this machine."""
        self.cleanup = ExitStack()
        """Closes the client's connections: `self.cleanup.callback(connection.close)`."""

    @classmethod
    def terms(cls) -> Terms:
        """Return this service's timeout and period, and whether it keeps order or duplicates.

        The judge must know those.
        """
        return Terms(
            timeout_s=cls.timeout.total_seconds(),
            period_s=cls.period.total_seconds(),
            keeps_order=cls.keeps_order,
            may_duplicate=cls.may_duplicate,
        )

    @abstractmethod
    def read(self) -> None:
        """Read something small. Raise if the answer is wrong."""

    @abstractmethod
    def write(self, entry: str) -> None:
        """Send one line of ASCII, once. Return only if the server has acknowledged it."""

    @abstractmethod
    def read_all(self) -> list[str]:
        """Return all entries that the server holds."""

    def keep_open(self) -> None:
        """Optional: open something before the fault. This client then rests until `remark`."""
        return

    def remark(self) -> str:
        """Optional: return what became of what `keep_open` opened, as a sentence for the report."""
        return ""


def expect(found: object, wanted: object) -> None:
    """Raise `RefusedError` unless the server's answer `found` is `wanted`."""
    if found != wanted:
        raise RefusedError(f"answered {found!r:.60}")
