"""A file server: Samba. With `strict sync`, it answers a client's flush after an fsync."""

import logging
import time
from functools import cached_property
from io import RawIOBase
from typing import Any, cast

import smbclient
from smbprotocol.exceptions import SMBException

from quorate.services.guest_service import GREETING, PASSWORD, USER, GuestService, expect

# The library logs each packet. Its errors are on the record.
for _name in ("smbclient", "smbprotocol", "spnego"):
    logging.getLogger(_name).setLevel(logging.CRITICAL)

CONFIGURATION = """\
[global]
server role = standalone server
netbios name = files
disable netbios = yes
smb ports = 445
host msdfs = no
load printers = no
disable spoolss = yes
server multi channel support = no
logging = syslog

[files]
path = /srv/files
read only = no
"""
SETUP = f"""
useradd {USER}
mkdir -p /run/samba /srv/files/ledger
chown -R {USER}: /srv/files
printf '{PASSWORD}\\n{PASSWORD}\\n' | smbpasswd -s -a {USER}
"""
START = """
mkdir -p /run/samba
exec smbd --foreground --option="strict sync = $QUORATE_SYNC"
"""
FLUSHED, UNFLUSHED = "flushed", "not flushed"


class Smb(GuestService):
    """Each entry is a line. Each connection has its own file, so a late write overwrites none."""

    kind, packages = "smb", ("samba",)
    files = {"/etc/samba/smb.conf": CONFIGURATION, "/srv/files/greeting": GREETING}
    setup, start = SETUP, START
    errors = (SMBException, ValueError)  # the latter when it cannot connect

    @cached_property
    def _login(self) -> dict[str, Any]:
        """The login and this client's own connection cache, as arguments for the SMB library.

        Without them, all clients share a connection.
        """
        connections: dict[str, Any] = {}

        def disconnect() -> None:
            """Drop this client's connections, without closing its files on the server."""
            for connection in connections.values():
                connection.disconnect(close=False)

        self.cleanup.callback(disconnect)
        return {
            "username": USER,
            "password": PASSWORD,
            "auth_protocol": "ntlm",
            "connection_timeout": self.timeout_s,
            "connection_cache": connections,
        }

    @cached_property
    def _greeting(self) -> RawIOBase:
        """The open file that `read` reads."""
        return self._open("greeting", "rb")

    @cached_property
    def _ledger(self) -> RawIOBase:
        """The open file of this connection that `write` appends to."""
        return self._open(f"ledger/{time.time_ns()}", "xb")

    def read(self) -> None:
        """Read a file. The client has no cache."""
        self._greeting.seek(0)
        expect(self._greeting.read(len(GREETING)), GREETING.encode())

    def write(self, entry: str) -> None:
        """Append a line and flush it."""
        self._ledger.write(f"{entry}\n".encode())
        self._ledger.flush()

    def read_all(self) -> list[str]:
        """Return the lines of all files."""
        names = sorted(smbclient.listdir(self._path("ledger"), **self._login))
        return [line for name in names for line in self._lines(f"ledger/{name}")]

    def keep_open(self) -> None:
        """Open a document, and write one line that is flushed and one that is not."""
        self._name = f"document-{time.time_ns()}"
        self._document = self._open(self._name, "x+b")
        self._document.write(f"{FLUSHED}\n".encode())
        self._document.flush()
        self._document.write(f"{UNFLUSHED}\n".encode())

    def remark(self) -> str:
        """Say whether the document's handle still works, and what a new client finds in it."""
        handle = "is still open"
        try:
            self._document.seek(0)
            self._document.read(1)
        except (OSError, *self.errors):
            handle = "lost its handle, so a program must open it again"
        other = type(self)(self.address)
        with other.cleanup:
            exists = self._name in smbclient.listdir(self._path(""), **other._login)
            lines = other._lines(self._name) if exists else []
        fates = (
            f"what was {line} is {'there' if line in lines else 'lost'}"
            for line in (FLUSHED, UNFLUSHED)
        )
        return f"a file that was open {handle}; {', '.join(fates)}"

    def _path(self, name: str) -> str:
        """Return the UNC path of the file `name` in the share."""
        return f"//{self.address}/files/{name}"

    def _open(self, name: str, mode: str) -> RawIOBase:
        """Open the file `name` of the share in `mode`, without a buffer."""
        file = smbclient.open_file(
            self._path(name), mode, buffering=0, share_access="rw", **self._login
        )
        # The file closes with the connection. Its finalizer must not ask a server that is gone.
        self.cleanup.callback(setattr, file.fd, "_connected", False)
        return cast(RawIOBase, file)

    def _lines(self, name: str) -> list[str]:
        """Return the lines of the file `name` of the share."""
        with self._open(name, "rb") as file:
            return file.readall().decode(errors="replace").splitlines()
