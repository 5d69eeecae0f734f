"""The page that a guest serves over HTTP. It tells which guest this is, and which boot of it."""

import re
from collections.abc import Callable
from datetime import timedelta

lazy import httpx

from quorate import deadlines
from quorate.plan.elements import Guest
from quorate.services.connection import RefusedError, raise_if_ours
from quorate.services.service import Readable

PATIENCE = timedelta(seconds=1)
"""Time-out of one request."""
BOOT = re.compile(r"^boot=(\S+)$", re.MULTILINE)


class Http(Readable):
    """Reads the pages of all guests over persistent connections, as a browser does.

    A new connection for each request would cost an emulated node a third of its processor.
    """

    kind, port, part = "http", 80, "etc/nginx/nginx.conf"

    def __init__(self) -> None:
        self._client = httpx.AsyncClient(timeout=None)  # `read` has one in the lab's time

    async def read(self, guest: Guest, connected: Callable[[], None]) -> str:
        """Return the boot id in the guest's page."""

        async def trace(event: str, _: object) -> None:
            """Call `connected` when httpx reports a new connection."""
            if event == "connection.connect_tcp.complete":
                connected()

        try:
            async with deadlines.timeout(PATIENCE):
                url = f"http://{guest.address}/"
                reply = await self._client.get(url, extensions={"trace": trace})
        except (httpx.HTTPError, OSError, TimeoutError) as error:
            raise_if_ours(error)
            raise RefusedError(type(error).__name__) from None
        return _boot_of(reply, guest.name)

    async def aclose(self) -> None:
        """Close all connections."""
        await self._client.aclose()


def _boot_of(reply: httpx.Response, guest: str) -> str:
    """Return the boot id in `reply`. Raise RefusedError unless it is the page of `guest`."""
    who = reply.headers.get("X-Guest", "nobody")
    if reply.status_code != 200 or who != guest:
        raise RefusedError(f"answer {reply.status_code} of {who}")
    boot = BOOT.search(reply.text)
    if boot is None:
        raise RefusedError("a page without a boot id")
    return boot[1]
