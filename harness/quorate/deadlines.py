"""Timeouts in the lab's time for sockets, threads and asyncio, which count in real time."""

import asyncio
import errno
import os
import select
import socket
import threading
from collections.abc import AsyncIterator, Callable, Iterator
from contextlib import ExitStack, asynccontextmanager, contextmanager
from datetime import timedelta

from quorate import lab_time


def readable(connection: socket.socket, within: timedelta | float) -> bool:
    """Wait until a socket has something to read. Return False after the timeout."""
    return lab_time.wait(lambda wait_s: select.select([connection], [], [], wait_s)[0], within)


def _writable(connection: socket.socket, within: timedelta) -> bool:
    """Wait until `connection` can be written to. Return False after the timeout `within`."""
    return lab_time.wait(lambda wait_s: select.select([], [connection], [], wait_s)[1], within)


def connect(address: str, port: int, within: timedelta) -> socket.socket:
    """Connect to the TCP `port` of `address`, waiting at most `within` of the lab's time.

    Raises:
        OSError: it was refused, or did not come about in time.
    """
    family, kind, _, _, place = socket.getaddrinfo(address, port, type=socket.SOCK_STREAM)[0]
    with ExitStack() as on_error:
        connection = on_error.enter_context(socket.socket(family, kind))
        connection.setblocking(False)
        if (error := connection.connect_ex(place)) == errno.EINPROGRESS:
            if not _writable(connection, within):
                raise TimeoutError("timed out")
            error = connection.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
        if error:
            raise OSError(error, os.strerror(error))
        connection.settimeout(lab_time.machine_s(within))
        on_error.pop_all()
    return connection


@contextmanager
def alarm(after: timedelta, act: Callable[[], object]) -> Iterator[threading.Event]:
    """Call `act` in a thread if the body takes longer than `after`.

    The yielded event says that it was called.
    """
    ended, rang = threading.Event(), threading.Event()

    def watch() -> None:
        """Call `act`, unless the body ends in time."""
        if not lab_time.wait(ended.wait, after):
            rang.set()
            act()

    threading.Thread(target=watch, name="alarm", daemon=True).start()
    try:
        yield rang
    finally:
        ended.set()


async def pause(seconds: float) -> None:
    """Like `asyncio.sleep`, in seconds of the lab."""
    for timeout_s in lab_time.timeouts(seconds):
        await asyncio.sleep(timeout_s)


@asynccontextmanager
async def timeout(duration: timedelta) -> AsyncIterator[None]:
    """Like `asyncio.timeout`, for a duration of the lab."""
    loop, timeouts = asyncio.get_running_loop(), lab_time.timeouts(duration)
    timer: asyncio.TimerHandle

    def check_deadline() -> None:
        """Expire the timeout if the lab's time is up, or else schedule the next check."""
        nonlocal timer
        if (timeout_s := next(timeouts, None)) is None:
            limit.reschedule(loop.time())
        else:
            timer = loop.call_later(timeout_s, check_deadline)

    async with asyncio.timeout(None) as limit:
        timer = loop.call_later(next(timeouts), check_deadline)
        try:
            yield
        finally:
            timer.cancel()
