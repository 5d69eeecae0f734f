"""Whether the server behind an open port serves. None of these handshakes logs in or writes.

An open port says little: PostgreSQL and Redis listen while they recover, and a proxy or systemd
accepts connections for a server that is down. A server that refuses only this client counts as up.
"""

import asyncio
import re
import ssl
import struct
from collections.abc import Awaitable, Callable
from contextlib import suppress
from datetime import timedelta
from functools import partial

from quorate import deadlines
from quorate.services import mysql_probe
from quorate.services.connection import ENDED, WRONG, unchecked_tls

LOGIN = b"user\0quorate-probe\0database\0postgres\0\0"
STARTUP = struct.pack(">IHH", 8 + len(LOGIN), 3, 0) + LOGIN
OUT_OF_SERVICE = (b"53", b"57", b"58", b"F0", b"XX")
"""Classes of PostgreSQL's errors: no resources; a start, a recovery or a shutdown; and defects."""
SQLSTATE = re.compile(rb"\0C([0-9A-Z]{5})\0")
NOT_READY = re.compile(rb"-(LOADING|MASTERDOWN|BUSY|MISCONF|DENIED) ")
"""Redis loads data, has lost its master, runs a script, cannot save, or is in protected mode."""
UNSPOKEN = (ENDED, WRONG, "ConnectionResetError")
"""The problems of a server that may speak another protocol."""
GREETING_WAIT = timedelta(milliseconds=100)
"""For so long a server that does not greet must keep the connection. Each probe of such a server
takes this time, so a longer one would measure its outages less exactly."""
Handshake = Callable[[asyncio.StreamReader, asyncio.StreamWriter], Awaitable[str]]


async def problem(protocol: str, host: str, port: int | None) -> str:
    """Return why the server at `host` and `port` does not serve, or "". Raises OSError."""
    first_problem = await _shake_hands(HANDSHAKES[protocol], host, port)
    if protocol == "redis" and first_problem in UNSPOKEN:  # it has no other port for TLS
        tls = unchecked_tls(ssl.TLSVersion.TLSv1_2)  # with 1.3, a reset can overtake its alert
        try:
            return await _shake_hands(_redis, host, port, tls)
        except OSError as error:
            return (
                "" if "_ALERT_" in str(error) else first_problem
            )  # it wants a certificate, or 1.3
    return first_problem


async def _shake_hands(
    handshake: Handshake, host: str, port: int | None, tls: ssl.SSLContext | None = None
) -> str:
    """Connect to `host` and `port`, run `handshake`, and return its problem or ""."""
    reader, writer = await asyncio.open_connection(host, port, ssl=tls)
    try:
        return await handshake(reader, writer)
    except asyncio.IncompleteReadError:
        return ENDED
    except asyncio.LimitOverrunError:
        return WRONG
    except ConnectionResetError as error:
        return type(error).__name__
    finally:
        writer.transport.abort()  # the end of TLS would wait for the server


async def _connected(_reader: asyncio.StreamReader, _writer: asyncio.StreamWriter) -> str:
    """Return no problem: the open connection is all that `connect://` asks for."""
    return ""


async def _any_server(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> str:
    """Require that the server greets, or else that it waits for this client and then hangs up.

    The kernel completes a connection also for a server that hangs: only a process ends it. A proxy
    without its backend ends it too, but does not wait until the client has hung up.
    """
    with suppress(TimeoutError):
        async with deadlines.timeout(GREETING_WAIT):
            greeting = await reader.read(1)
        return "" if greeting else ENDED
    with suppress(ConnectionError):
        writer.write_eof()
        await reader.read(1)
    return ""


async def _postgresql(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> str:
    """Begin a login to PostgreSQL, and return why it does not serve, or "".

    The server checks its own state before it looks at pg_hba.conf.
    """
    writer.write(STARTUP)
    kind, length = struct.unpack(">cI", await reader.readexactly(5))
    if kind not in b"RE" or not 4 < length < 2**16:
        return WRONG
    body = await reader.readexactly(length - 4)
    if kind == b"R":
        return ""
    if not (state := SQLSTATE.search(b"\0" + body)):
        return WRONG
    return f"error {state[1].decode()}" if state[1].startswith(OUT_OF_SERVICE) else ""


async def _redis(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> str:
    """Send PING to Redis, and return why it does not serve, or ""."""
    writer.write(b"*1\r\n$4\r\nPING\r\n")
    line = await reader.readuntil()
    if refusal := NOT_READY.match(line):
        return refusal[1].decode()
    if line.startswith(b"-ERR max number of clients"):
        return "TooManyClients"
    return "" if line.startswith((b"+PONG", b"-NOAUTH", b"-NOPERM", b"-ERR unknown")) else WRONG


async def _greeting(ready: bytes, reader: asyncio.StreamReader, _: asyncio.StreamWriter) -> str:
    """Return "" if the server's first line matches `ready`, or else the problem.

    It sends nothing: a mail server takes an early word for a spammer's.
    """
    line = await reader.readuntil()
    if re.match(ready, line):
        return ""
    return f"answer {line[:3].decode()}" if re.match(rb"\d{3}[ -]", line) else WRONG


HANDSHAKES: dict[str, Handshake] = {
    "connect": _connected,
    "tcp": _any_server,
    "postgresql": _postgresql,
    "mysql": mysql_probe.problem,
    "redis": _redis,
    "smtp": partial(_greeting, rb"220|554 5\.7\."),  # the latter refuses this client
    "ftp": partial(_greeting, rb"220"),
    "imap": partial(_greeting, rb"\* (OK|PREAUTH) (?!Waiting for authentication process)"),
    "pop3": partial(_greeting, rb"\+OK"),
}
"""By the protocols of `USUAL_PORTS`, and the two schemes that name none."""
