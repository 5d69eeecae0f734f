"""The probe of MariaDB and MySQL: a login without a password, which the server refuses.

After `max_connect_errors` (100) broken handshakes, the server blocks the client's address until
somebody flushes its hosts. A refused login does not count, if it was complete and well-formed.
"""

import asyncio
import struct
from dataclasses import dataclass
from functools import cache

from quorate.services.connection import WRONG, unchecked_tls

PORT = 3306
OK, OTHER_METHOD, ERROR = 0x00, 0xFE, 0xFF
PROTOCOL_41, TLS, SECURE_CONNECTION, PLUGIN_AUTH = 0x200, 0x800, 0x8000, 0x80000
UTF8 = 33
NEEDS_TLS = 3159
"""The refusal under `require_secure_transport`. MariaDB counts it as a broken handshake."""
WRONG_ANSWERS = {b"client_ed25519": bytes(64)}
"""By method, a wrong password that is well-formed. For the others, an empty one is."""
ALWAYS_COUNTS = b"parsec"
"""With this method, MariaDB counts each wrong password."""
OUT_OF_SERVICE = (1037, 1040, 1041, 1047, 1053, 1135, 3032)
"""No memory, connection or thread left; a node of Galera that is not ready; a shutdown; offline."""
NO_ACCOUNT = 1130
"""The greeting of a running server for a host that has no account."""
PROTOCOL = 10
ROUNDS = 4
"""The server may ask for the password again, for another method."""


@dataclass
class Login:
    """How one server is asked."""

    wants_tls: bool = True
    """An emulated VM can hardly sign ten handshakes a second, so it gets TLS only on demand."""
    renamed: int = 0
    """MariaDB gives an unknown user the method of some account, which it chooses by the name."""

    @property
    def user(self) -> bytes:
        """A name that has no account."""
        return b"quorate-probe" + (b"-%d" % self.renamed if self.renamed else b"")


@cache
def login_at(address: str) -> Login:
    """Return what this process has learnt of the server at `address`."""
    del address
    return Login()


async def problem(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> str:
    """Return why the server at the other end takes no logins, or ""."""
    try:
        number, packet = await _receive(reader)
        if packet[0] == ERROR:
            return "" if _error_code(packet) == NO_ACCOUNT else _error_text(packet)
        if packet[0] != PROTOCOL:
            return WRONG
        packet = await _log_in(reader, writer, number, _offers_tls(packet))
    except IndexError:  # an empty packet
        return WRONG
    return (
        _error_text(packet) if packet[0] == ERROR and _error_code(packet) in OUT_OF_SERVICE else ""
    )


def _offers_tls(greeting: bytes) -> bool:
    """Return whether the server's `greeting` has the capability for TLS."""
    after_version = greeting.partition(b"\0")[2]
    return bool(int.from_bytes(after_version[13:15], "little") & TLS)


async def _log_in(
    reader: asyncio.StreamReader, writer: asyncio.StreamWriter, number: int, offers_tls: bool
) -> bytes:
    """Answer the greeting, whose packet has `number`, and return the server's last word."""
    login = login_at(writer.get_extra_info("peername")[0])
    tls = TLS if offers_tls and login.wants_tls else 0
    head = struct.pack("<IIB23x", PROTOCOL_41 | SECURE_CONNECTION | PLUGIN_AUTH | tls, 2**24, UTF8)
    if tls:
        _send(writer, number := number + 1, head)
        await writer.start_tls(unchecked_tls())
    answer = head + login.user + b"\0\0mysql_native_password\0"
    for _ in range(1 + ROUNDS):
        _send(writer, number + 1, answer)
        number, packet = await _receive(reader)
        if packet[0] in (OK, ERROR):
            break
        method = packet[1:].partition(b"\0")[0] if packet[0] == OTHER_METHOD else b""
        if method == ALWAYS_COUNTS:
            login.renamed += 1
        answer = WRONG_ANSWERS.get(method, b"")
    login.wants_tls |= packet[0] == ERROR and _error_code(packet) == NEEDS_TLS
    return packet


def _send(writer: asyncio.StreamWriter, number: int, packet: bytes) -> None:
    """Write `packet` with its length and its sequence `number`."""
    writer.write(len(packet).to_bytes(3, "little") + bytes([number % 256]) + packet)


async def _receive(reader: asyncio.StreamReader) -> tuple[int, bytes]:
    """Read one packet, and return its sequence number and its content."""
    head = await reader.readexactly(4)
    return head[3], await reader.readexactly(int.from_bytes(head[:3], "little"))


def _error_code(packet: bytes) -> int:
    """Return the number in the error `packet`."""
    return int.from_bytes(packet[1:3], "little")


def _error_text(packet: bytes) -> str:
    """Return the error `packet` in words, as "error 1040: Too many connections"."""
    message = packet[9:] if packet[3:4] == b"#" else packet[3:]
    return (
        f"error {_error_code(packet)}: {' '.join(message[:200].decode(errors='replace').split())}"
    )
