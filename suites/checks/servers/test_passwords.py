"""The login of a user's own database, with the real servers."""

import json
import logging
from contextlib import closing
from datetime import timedelta

import pytest
from quorate import RefusedError
from quorate.observe.write_workload import WriteWorkload
from quorate.plan.probed import Probed
from quorate.record.events import StoreRead
from quorate.record.timeline import Timeline
from quorate.services import probes
from quorate.services.catalogue import clients_of
from quorate.services.connection import LOGIN_REFUSED
from quorate.services.database import VARIABLE

pytestmark = [pytest.mark.slow, pytest.mark.parametrize("kind", ["postgresql", "mariadb"])]

SECRET = "Zq7 ä€%s=#Zq8"
PORT = 4444


@pytest.fixture
def database(idle, changed, kind):
    """A server at an unusual port, whose user needs `SECRET`. MariaDB offers TLS."""

    def set_password(password):
        """Also remove the entries, which other tests would take for damaged ones."""
        if kind == "postgresql":
            alter = f"TRUNCATE ledger; ALTER USER quorate PASSWORD '{password}'"
            idle.run(f'psql -h 127.0.0.1 -p {PORT} -U postgres -c "{alter}"')
        else:
            alter = f"TRUNCATE quorate.ledger; ALTER USER quorate IDENTIFIED BY '{password}'"
            idle.run(f'mariadb --default-character-set=utf8mb4 -e "{alter}"')

    if kind == "postgresql":
        changed("etc/postgresql/*/main/conf.d/lab.conf", f"port = {PORT}")
        lines = "host all postgres all trust\nhost all quorate all scram-sha-256"
        changed("etc/postgresql/*/main/pg_hba.conf", lines, at_top=True)
    else:
        changed("etc/mysql/mariadb.conf.d/99-own.cnf", f"[mysqld]\nport = {PORT}\nssl = on")
    idle.launch()
    probes.wait_until_answered({"db": Probed(probe=f"{kind}://127.0.0.1:{PORT}")}, 40)
    set_password(SECRET)
    yield
    set_password("quorate")


def guest_of(kind, file=""):
    """Return the guest of an inventory that writes to that server."""
    return Probed(probe=f"{kind}://localhost:{PORT}", password_file=str(file)).guest([kind])


@pytest.mark.usefixtures("database")
@pytest.mark.parametrize("source", ["file", "variable"])
def test_the_password_logs_in_and_is_in_no_output(kind, source, tmp_path, monkeypatch, caplog):
    """A file comes before the variable, and no variable of libpq leads to another server."""
    caplog.set_level(logging.DEBUG)
    file, timeline = tmp_path / "password", Timeline()
    file.write_text(f"{SECRET}\r\n")
    monkeypatch.setenv(VARIABLE, SECRET if source == "variable" else "other")
    monkeypatch.setenv("PGHOSTADDR", "no address")
    guest = guest_of(kind, file if source == "file" else "")
    workload = WriteWorkload([guest], timeline, run=source, period=timedelta(seconds=1))
    try:
        workload.start()
    finally:
        workload.stop()
    workload.collect()
    assert any(entry.startswith(source) for entry in timeline.of(StoreRead)[-1].found)
    events = [event.model_dump(mode="json") for event in timeline.record().events]
    assert "Zq" not in json.dumps(events) + caplog.text + guest.model_dump_json()


@pytest.mark.usefixtures("database")
@pytest.mark.parametrize("password", ["Zq7 wrong", ""])
def test_a_wrong_password_is_named_but_not_quoted(kind, password, monkeypatch):
    """Not even with the local variables of a traceback."""
    monkeypatch.setenv(VARIABLE, password)
    with closing(*clients_of(guest_of(kind))) as client, pytest.raises(RefusedError) as error:
        client.write("entry")
    assert str(error.value) == LOGIN_REFUSED
    error.traceback = error.traceback[1:]
    assert "Zq" not in str(error.getrepr(showlocals=True, funcargs=True, tbfilter=False))
