"""A server that runs at its usual port, but can never pass that port's handshake.

`tcp://` then takes the open port for "up". That needs a sign of life first, since a proxy accepts
connections for a server that is down.
"""

import asyncio
import ssl
from contextlib import closing
from datetime import timedelta

from quorate import deadlines, lab_time
from quorate.plan.probed import Probed
from quorate.services import handshakes
from quorate.services.connection import ENDED, WRONG

UNSPOKEN = (ENDED, WRONG, "TimeoutError", "ConnectionResetError")
"""The problems of a probe whose server may be sound."""
GREETING = ("smtp", "ftp", "imap", "pop3")
LATEST_GREETING = timedelta(seconds=15)


async def reason(service: Probed, problem: str, patience: timedelta) -> str:
    """Return why a running server has failed a probe with this problem, or ""."""
    if service.url.scheme != "tcp" or problem not in UNSPOKEN:
        return ""
    try:
        if service.protocol == "redis" and await _speaks_tls(service, patience):
            return "speaks TLS"
        is_silent = service.protocol in GREETING and problem == "TimeoutError"
        return "greets late" if is_silent and await _greets_late(service, patience) else ""
    except OSError:
        return ""


async def _speaks_tls(service: Probed, patience: timedelta) -> bool:
    anyone = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)  # it sends nothing, so it needs no trust
    anyone.check_hostname, anyone.verify_mode = False, ssl.CERT_NONE
    try:
        async with deadlines.timeout(patience):
            _, writer = await asyncio.open_connection(service.host, service.url.port, ssl=anyone)
    except ssl.SSLError as error:
        return "_ALERT_" in str(error)  # the server wants a client's certificate
    writer.transport.abort()
    return True


async def _greets_late(service: Probed, patience: timedelta) -> bool:
    async with deadlines.timeout(patience):
        reader, writer = await asyncio.open_connection(service.host, service.url.port)
    due_s = lab_time.now_s() + patience.total_seconds() / 2
    with closing(writer):
        async with deadlines.timeout(LATEST_GREETING):
            problem = await handshakes.problem(service.protocol, reader, writer)
    return not problem and lab_time.now_s() > due_s
