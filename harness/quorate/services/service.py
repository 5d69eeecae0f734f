"""What the built-in services have: a guest's page, and its two ledgers."""

from abc import ABC, abstractmethod
from collections.abc import Callable
from typing import ClassVar

from quorate.plan.elements import Guest
from quorate.services.connection import LineConnection, address_of


class Service:
    """A service of the small image that every guest has. For others, see `guest_service.py`."""

    kind: ClassVar[str]
    """Its name in a plan."""
    port: ClassVar[int]
    part: ClassVar[str]
    """The file in the guest's image that lets it listen on the port."""


class Readable(Service, ABC):
    """A service that is read all the time. Its answer tells which boot of the guest gave it."""

    @abstractmethod
    async def read(self, guest: Guest, connected: Callable[[], None]) -> str:
        """Return the boot id in the guest's answer. Calls `connected` if it makes a new connection.

        Raises:
            RefusedError: there is no answer in time, or it is not that of the guest.
            LabError: this machine could not send the request.
        """

    @abstractmethod
    async def aclose(self) -> None:
        """Close all connections."""


class Store(Service, ABC):
    """A service that stores entries in the order in which they arrive."""

    def __init__(self, guest: Guest) -> None:
        self.name = f"{guest.name}.{self.kind}"
        """As records name the store: `web.file`."""
        self.guest = guest
        self._connection = LineConnection(self._address, self.port)

    @property
    def _address(self) -> str:
        """The guest's address, checked anew for each use."""
        return address_of(self.guest)

    @abstractmethod
    def write(self, entry: str) -> int | None:
        """Store an entry. Returns when the store has acknowledged it. Never sends it twice.

        Returns the number of entries in the store by then, or None if the store does not report it.

        Raises:
            RefusedError: it was not acknowledged. The store may hold it or not.
            LabError: this machine could not send the request.
        """

    @abstractmethod
    def read_all(self) -> list[str]:
        """Return all entries in order.

        Raises:
            RefusedError: the store does not answer.
            LabError: this machine could not send the request.
        """

    def close(self) -> None:
        """Close the connection. The next call opens a new one."""
        self._connection.close()
