"""The probe of MariaDB and MySQL: a login without a password, which the server refuses.

A connection that ends before the login counts towards `max_connect_errors`. After 100 of them, the
server blocks the client's address until somebody flushes its hosts. A refused login does not count.
"""

import asyncio
import struct

from quorate.services.connection import WRONG

PORT = 3306
USER = b"quorate-probe"
OK, ERROR = 0x00, 0xFF
PROTOCOL_41, SECURE_CONNECTION, PLUGIN_AUTH = 0x200, 0x8000, 0x80000
UTF8 = 33
LOGIN = (
    struct.pack("<IIB23x", PROTOCOL_41 | SECURE_CONNECTION | PLUGIN_AUTH, 2**24, UTF8)
    + USER
    + b"\0\0mysql_native_password\0"
)
OUT_OF_SERVICE = (1037, 1040, 1041, 1047, 1053, 1135, 3032)
"""No memory, connection or thread left; a node of Galera that is not ready; a shutdown; offline."""
NO_ACCOUNT = 1130
"""The greeting of a running server for a host that has no account."""
PROTOCOL = 10
ROUNDS = 4
"""The server may ask for the password again, for another method."""


async def problem(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> str:
    """Return why the server at the other end takes no logins, or ""."""
    try:
        number, packet = await _receive(reader)
        if packet[0] == ERROR:
            return "" if _code(packet) == NO_ACCOUNT else _error(packet)
        if packet[0] != PROTOCOL:
            return WRONG
        for answer in (LOGIN, *[b""] * ROUNDS):
            writer.write(len(answer).to_bytes(3, "little") + bytes([(number + 1) % 256]) + answer)
            number, packet = await _receive(reader)
            if packet[0] in (OK, ERROR):
                break
    except IndexError:  # an empty packet
        return WRONG
    return _error(packet) if packet[0] == ERROR and _code(packet) in OUT_OF_SERVICE else ""


async def _receive(reader: asyncio.StreamReader) -> tuple[int, bytes]:
    head = await reader.readexactly(4)
    return head[3], await reader.readexactly(int.from_bytes(head[:3], "little"))


def _code(packet: bytes) -> int:
    return int.from_bytes(packet[1:3], "little")


def _error(packet: bytes) -> str:
    said = packet[9:] if packet[3:4] == b"#" else packet[3:]
    return f"error {_code(packet)}: {' '.join(said[:200].decode(errors='replace').split())}"
