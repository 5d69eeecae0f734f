"""What the clients of SQL databases share: the tables' use, and the login with a password.

The password goes from its file or variable to the client library, and nowhere else. No error quotes
it, nor the name of its file, where somebody may have typed it by mistake.
"""

import os
from abc import abstractmethod
from collections.abc import Sequence
from functools import cached_property
from pathlib import Path
from typing import ClassVar, Protocol

from quorate.errors import InputError, LabError
from quorate.plan.elements import Guest, ProbedGuest
from quorate.plan.probed import Probed
from quorate.services.connection import RefusedError, raise_if_ours
from quorate.services.guest_service import GREETING, PASSWORD, GuestService, expect

VARIABLE = "QUORATE_DB_PASSWORD"
LONGEST = 4096


class Cursor(Protocol):
    """The part of Python's database API that both libraries have."""

    def execute(self, statement: str, values: Sequence[str], /) -> object:
        """Run the SQL `statement` with the parameters `values`."""

    def fetchall(self) -> Sequence[Sequence[str]]:
        """Return the rows of the last statement."""


class Database(GuestService):
    """Each entry is a row, in a transaction of its own."""

    protocol: ClassVar[str]
    """As `Probed.protocol`. A probe that speaks it gives the port."""
    port: int
    _password_file: str | None = None
    """None for the lab's own server."""

    def use_login_of(self, guest: Guest) -> None:
        """Take the port and the password that the user has stated for a guest."""
        if isinstance(guest, ProbedGuest) and guest.probe:
            probed, self._password_file = Probed(probe=guest.probe), guest.password_file
            if probed.protocol == self.protocol:
                self.port = probed.url.port or self.port

    def read(self) -> None:
        """Select a row."""
        expect(self._first_column("SELECT words FROM greeting"), [GREETING])

    def write(self, entry: str) -> None:
        """Insert a row and commit it."""
        self._execute("INSERT INTO ledger (entry) VALUES (%s)", entry)

    def read_all(self) -> list[str]:
        """Select all rows."""
        return self._first_column("SELECT entry FROM ledger ORDER BY id")

    @abstractmethod
    def _connect(self, password: str) -> Cursor:
        """Log in, with autocommit. The password may be empty."""

    @abstractmethod
    def _problem(self, error: Exception) -> str:
        """Return a name for an error of the library, or `LOGIN_REFUSED`. Quote no message."""

    @cached_property
    def _cursor(self) -> Cursor:
        """The cursor of a connection, which logs in at the first use."""
        file = self._password_file
        try:
            return self._connect(PASSWORD if file is None else password_from(file))
        except InputError as error:
            raise LabError(str(error)) from None
        except Exception as error:  # noqa: BLE001  pytest would print the arguments of its calls
            raise_if_ours(error)
            raise RefusedError(self._problem(error)) from None

    def _execute(self, statement: str, *values: str) -> None:
        """Execute `statement` with `values`. Raise RefusedError if the server fails."""
        try:
            self._cursor.execute(statement, values)
        except self.errors as error:
            raise_if_ours(error)
            raise RefusedError(self._problem(error)) from None

    def _first_column(self, statement: str) -> list[str]:
        """Execute the query `statement`, and return the first value of each row."""
        self._execute(statement)
        return [row[0] for row in self._cursor.fetchall()]


def password_from(file: str) -> str:
    """Return the password in a file. Without a file, return that of the environment, or "".

    Raises:
        InputError: it is not one line of text.
    """
    where = "password_file" if file else VARIABLE
    try:
        text = _text_of(Path(file)) if file else os.environb.get(VARIABLE.encode(), b"").decode()
    except UnicodeError:
        raise InputError(f"{where}: it is not UTF-8; save the password in that encoding") from None
    except OSError, ValueError:
        raise InputError(f"{where}: there is no such file to read; correct the path") from None
    password = text.rstrip("\r\n")
    if (file and not password) or len(password) > LONGEST or {*"\0\r\n"} & {*password}:
        raise InputError(f"{where}: it must hold the password alone, on one line")
    return password


def _text_of(file: Path) -> str:
    """Return the beginning of `file` as UTF-8 text. It must be a regular file."""
    if not file.is_file():  # a pipe could be read only once
        raise FileNotFoundError
    with file.open("rb") as stream:
        content = stream.read(8 * LONGEST)
    return content.decode("utf-8-sig")
