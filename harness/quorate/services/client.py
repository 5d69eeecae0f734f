"""The client of a `GuestService`: each request ends in time, whatever its library does."""

import threading
from collections.abc import Callable
from concurrent.futures import Future, wait
from contextlib import suppress
from datetime import timedelta
from typing import Any

from quorate import lab_time
from quorate.plan.elements import Guest
from quorate.services.connection import RefusedError, address_of, raise_if_ours, refused
from quorate.services.database import Database
from quorate.services.guest_service import GuestService

READING = timedelta(seconds=60)
"""Timeout of what is done only once in a test, such as the download of all entries."""


class ServiceClient:
    """One user of one service of a guest. Call it from one thread at a time.

    Each request raises `RefusedError` if the server fails or is late, and `LabError` if this
    machine cannot send it.
    """

    def __init__(self, service: type[GuestService], guest: Guest) -> None:
        self.service = service
        self.name = f"{guest.name}.{service.kind}"
        """As records name the service: `office.dns`."""
        self.guest = guest
        self._errors: tuple[type[Exception], ...] = (OSError, RefusedError, *service.errors)
        self._client: GuestService | None = None
        self._request: Future[Any] | None = None

    def read(self) -> None:
        """Read something small from the service; see `GuestService.read`."""
        self._ask(lambda client: client.read(), self.service.timeout)

    def write(self, entry: str) -> int | None:
        """Send `entry` once. Return None: no such service says how many entries it holds."""
        self._ask(lambda client: client.write(entry), self.service.timeout)
        return None

    def read_all(self) -> list[str]:
        """Return all entries that the server holds."""
        return self._ask(lambda client: client.read_all(), READING)

    def keep_open(self) -> None:
        """Let the service open a connection or file that stays open during the fault.

        See `GuestService.keep_open`.
        """
        self._ask(lambda client: client.keep_open(), READING)

    def remark(self) -> str:
        """Return a sentence on what became of the connection or file that `keep_open` opened."""
        return self._ask(lambda client: client.remark(), READING)

    def close(self) -> None:
        """Close the connection, as soon as its request has ended. The next one opens a new one."""
        client, request = self._client, self._request
        self._client = self._request = None

        def disconnect() -> None:
            """Wait for the last request, and then close its client."""
            if client and request:
                wait([request])
                with suppress(*self._errors):
                    client.cleanup.close()

        _in_background(disconnect)  # to say goodbye to a lost server may hang, too

    def _ask[T](self, act: Callable[[GuestService], T], timeout: timedelta) -> T:
        """Return what `act` gets from a client in a thread. Raise RefusedError after `timeout`."""
        deadline_s = lab_time.now_s() + timeout.total_seconds()
        client = self._idle_client(deadline_s)
        self._request = request = _in_background(lambda: act(client))
        try:
            _ends_by(request, deadline_s)
            return request.result(0)
        except self._errors as error:
            raise_if_ours(error)
            problem = str(error) if isinstance(error, RefusedError) else ""
            raise refused(self.guest, problem or type(error).__name__) from None

    def _idle_client(self, deadline_s: float) -> GuestService:
        """Return the client of the last request if that ends well, or else a new one.

        A late request gets the time of this one too. Otherwise a busy server would get one login
        after the other, and finish none.
        """
        address = address_of(self.guest)
        if self._request and not _ends_by(self._request, deadline_s):
            self.close()
            raise RefusedError("TimeoutError")
        if self._request and self._request.exception():
            self.close()
        if self._client is None:
            self._client = self.service(address)
            if isinstance(self._client, Database):
                self._client.use_login_of(self.guest)
        return self._client


def _ends_by(request: Future[Any], deadline_s: float) -> bool:
    """Wait for `request` until `deadline_s`, and return whether it has ended."""
    return lab_time.wait(
        lambda seconds: wait([request], seconds).done, deadline_s - lab_time.now_s()
    )


def _in_background[T](act: Callable[[], T]) -> Future[T]:
    """Call a function in a thread. Unlike an executor's, it cannot keep Python from ending."""
    result: Future[T] = Future()

    def run() -> None:
        """Call `act`, and put its result or its error into the future."""
        try:
            result.set_result(act())
        except Exception as error:  # noqa: BLE001  whoever waits for the result gets it
            result.set_exception(error)

    threading.Thread(target=run, name="service client", daemon=True).start()
    return result
