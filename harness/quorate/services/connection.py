"""Connections to the services of a guest, and whose failure it is when one does not answer."""

import errno
import re
import socket
import ssl
from datetime import timedelta
from functools import cache

from quorate import deadlines, lab_time
from quorate.errors import LabError
from quorate.plan.elements import Guest

PATIENCE = timedelta(seconds=2)
"""Time-out of one write, including the connection. A later answer is no acknowledgement."""
CONNECTING = timedelta(seconds=0.5)
"""Time-out of a connection attempt. A new attempt is sooner than Linux's second SYN after 1 s."""
OURS = frozenset(
    {
        *(errno.EMFILE, errno.ENFILE, errno.ENOMEM, errno.ENOBUFS),
        *(errno.EADDRNOTAVAIL, errno.ENETUNREACH, errno.ENETDOWN),
    }
)
"""Errors of this machine: it has no file, memory, port or route left to send a request. A guest
that does not answer gives other errors: refused, timed out, or unreachable (EHOSTUNREACH)."""
LAB_BRIDGE = "lab-lan"
ENDED, WRONG = "no reply", "a wrong answer"
LOGIN_REFUSED = "the login of quorate is refused; check its account and `password_file`"
NO_SECRET = re.compile(
    rf"[A-Z][A-Za-z]+$|{ENDED}$|(answer|error) (\d[\dA-Z]{{4}}\b|\d+)|{LOGIN_REFUSED}$"
)


class RefusedError(Exception):
    """A guest did not acknowledge or answer a request. The message says what went wrong."""


def address_of(guest: Guest) -> str:
    """Return the address of `guest`, but for the user's own VM only inside the lab's network.

    Raises:
        LabError: it is the user's own VM, and outside a lab that address leads to production.
    """
    try:
        if guest.image:
            socket.if_nametoindex(LAB_BRIDGE)
    except OSError:
        raise LabError(
            f"the copy of {guest} is only asked inside its lab; type `quorate up`"
        ) from None
    return str(guest.address)


def refused(guest: Guest, problem: str) -> RefusedError:
    """Return the error of a request. It quotes no answer of the user's own VM."""
    if guest.image:
        ours = NO_SECRET.match(problem)
        problem = ours[0] if ours else WRONG
    return RefusedError(problem)


@cache
def unchecked_tls(newest: ssl.TLSVersion = ssl.TLSVersion.MAXIMUM_SUPPORTED) -> ssl.SSLContext:
    """Return TLS that takes any certificate, for a handshake that sends no secret."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    context.maximum_version = newest
    return context


class LineConnection:
    """A connection that is opened for the first message and after an error."""

    def __init__(self, address: str, port: int) -> None:
        self._place = (address, port)
        self._socket: socket.socket | None = None

    def ask(self, message: bytes, expected: re.Pattern[bytes]) -> re.Match[bytes]:
        """Send a message once and return the match of the answer.

        Raises:
            RefusedError: the answer is not as expected, or there is none within `PATIENCE`.
            LabError: this machine could not send the message.
        """
        deadline_s = lab_time.now_s() + PATIENCE.total_seconds()
        try:
            if self._socket is None:
                self._socket = deadlines.connect(*self._place, CONNECTING)
            answer = _exchange(self._socket, message, deadline_s)
        except OSError as error:
            self.close()
            raise_if_ours(error)
            raise RefusedError(type(error).__name__) from None
        if match := expected.fullmatch(answer):
            return match
        self.close()
        raise RefusedError(f"answered {answer!r}")

    def close(self) -> None:
        """Close the connection. A late answer must not be taken for that to the next message."""
        if self._socket is not None:
            self._socket.close()
            self._socket = None


def _exchange(connection: socket.socket, message: bytes, deadline_s: float) -> bytes:
    """Send a message and return the answer up to the end of a line."""
    connection.sendall(message)
    answer = b""
    while not answer.endswith(b"\n"):
        if not deadlines.readable(connection, deadline_s - lab_time.now_s()):
            raise TimeoutError
        piece = connection.recv(4096)
        if not piece:
            raise ConnectionResetError
        answer += piece
    return answer


def raise_if_ours(error: BaseException) -> None:
    """Raise LabError if the cause of `error` is that this machine could not send a request.

    The guest did not fail to answer then.

    Raises:
        LabError: names what this machine lacks.
    """
    cause: BaseException | None = error
    while cause is not None:
        if isinstance(cause, OSError) and cause.errno in OURS:
            raise LabError(f"this machine cannot ask: {cause.strerror}") from None
        cause = cause.__cause__ or cause.__context__
