"""Timeouts of sockets, threads and asyncio end by the lab's clock."""

import asyncio
import socket
import threading
from datetime import timedelta

import pytest
from quorate import deadlines, lab_time

SHORT = timedelta(seconds=0.03)
pytestmark = pytest.mark.usefixtures("pacer")


def read_nothing():
    near, far = socket.socketpair()
    with near, far:
        assert not deadlines.readable(near, SHORT)


def await_alarm():
    called = threading.Event()
    with deadlines.alarm(SHORT, called.set) as rang:
        called.wait()
    assert rang.is_set()


def await_forever():
    async def wait():
        async with deadlines.timeout(SHORT):
            await asyncio.Event().wait()

    with pytest.raises(TimeoutError):
        asyncio.run(wait())


@pytest.mark.parametrize("wait", [read_nothing, await_alarm, await_forever])
def test_no_timeout_ends_early(wait):
    began_s = lab_time.now_s()
    wait()
    assert lab_time.now_s() - began_s >= SHORT.total_seconds()


def test_a_connection_is_made_or_refused():
    with socket.create_server(("127.0.0.1", 0)) as server:
        place = server.getsockname()
        with deadlines.connect(*place, timedelta(seconds=5)) as connection:
            assert connection.getpeername() == place
    with pytest.raises(ConnectionRefusedError):
        deadlines.connect(*place, timedelta(seconds=5))
