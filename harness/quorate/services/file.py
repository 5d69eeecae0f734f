"""A plain file. Each line is answered with itself after an fsync. nginx hands the file out."""

import re
from datetime import timedelta

lazy import httpx

from quorate import lab_time
from quorate.services.connection import RefusedError, raise_if_ours
from quorate.services.service import Store

READING = timedelta(seconds=2)
"""Time-out of one attempt to read the file."""


class File(Store):
    """Appends each entry to the file as a line."""

    kind, port, part = "file", 7007, "etc/services.d/file.1"

    def write(self, entry: str) -> None:
        """Append `entry` to the guest's file as a line. The answer has no count of lines."""
        line = f"{entry}\n".encode()
        self._connection.ask(line, re.compile(re.escape(line)))

    def read_all(self) -> list[str]:
        """Download the guest's file, and return its lines."""
        try:
            url = f"http://{self._address}/records"
            reply = httpx.get(url, timeout=lab_time.machine_s(READING)).raise_for_status()
        except httpx.HTTPError as error:
            raise_if_ours(error)
            raise RefusedError(type(error).__name__) from None
        return reply.text.splitlines()
