"""Each service with its real server and client library: `make servers`."""

import shutil
import subprocess
from datetime import timedelta
from uuid import uuid4

import pytest
from quorate import RefusedError
from quorate.judge.measures.write_loss import Losses, losses
from quorate.observe.write_workload import WriteWorkload
from quorate.record.events import Opened, StoreRead, Write
from quorate.record.events.client import entry
from quorate.record.timeline import Record, Timeline
from quorate.services.mail import Mail
from quorate.waiting import wait_until

pytestmark = pytest.mark.slow

DATA = {
    "dns": "var/lib/knot",
    "mail": "srv/mail",
    "ftp": "srv/ftp",
    "smb": "srv/files",
    "postgresql": "var/lib/postgresql",
    "mariadb": "var/lib/mysql",
    "etcd": "var/lib/etcd",
}


class Writing:
    """The write workload of a test, and the judge's check of it."""

    def __init__(self, server):
        self.timeline, run = Timeline(), uuid4().hex
        with server.client() as client:
            self.store, terms = client.name, {client.name: client.service.terms()}
        self.opened = Opened.model_construct(at_s=0, run=run, services=terms, restored=False)
        period = timedelta(seconds=1)
        self.workload = WriteWorkload([server.guest], self.timeline, run=run, period=period)

    @property
    def acknowledged(self):
        return tuple(write.number for write in self.timeline.of(Write) if not write.problem)

    def losses(self):
        self.workload.stop()
        earlier = len(self.timeline.of(StoreRead))
        self.workload.collect()
        events = self.timeline.record().events
        assert len(self.timeline.of(StoreRead)) > earlier, events[-1]
        return losses(Record([self.opened, *events]), self.store)


@pytest.fixture
def writing(server):
    """A workload that is not started yet."""
    writing = Writing(server)
    yield writing
    writing.workload.stop()


@pytest.mark.parametrize("kind", DATA)
def test_an_entry_that_the_server_has_lost_is_found(server, kind, writing, tmp_path, monkeypatch):
    """The server comes back with an older copy of its data, as from a stale replica."""
    data, copy = server.root / DATA[kind], tmp_path / "copy"
    server.stop()
    subprocess.run(["cp", "-a", data, copy], check=True)
    server.start()
    writing.workload.start()
    assert writing.losses() == Losses()

    with server.client() as connected:  # a client must not hold up the shutdown
        connected.read()
        server.stop()
        with pytest.raises(RefusedError):
            connected.read()
    shutil.rmtree(data)
    copy.rename(data)
    server.start()

    monkeypatch.setattr(Mail, "delivery", timedelta(seconds=1))
    assert writing.losses() == Losses(lost=writing.acknowledged) != Losses()


@pytest.mark.parametrize("kind", DATA)
def test_a_server_that_is_killed_in_a_burst_loses_nothing(server, writing):
    """The writer connects again by itself."""
    writing.workload.start()
    writing.workload.before_fault()
    server.kill()
    before = len(writing.acknowledged)
    server.start()
    wait_until("it takes writes again", lambda: len(writing.acknowledged) > before + 1)
    assert writing.losses() == Losses()


@pytest.mark.parametrize("kind", ["mail", "ftp"])
def test_a_file_that_a_crash_has_emptied_is_a_lost_entry(server, kind, writing, monkeypatch):
    """That is what ext4 leaves of a new file that nobody has synced."""
    writing.workload.start()
    assert writing.losses() == Losses()
    server.kill()
    for file in (server.root / DATA[kind]).rglob("*"):
        if file.is_file() and writing.opened.run.encode() in file.read_bytes():
            file.write_bytes(b"")
    server.start()
    monkeypatch.setattr(Mail, "delivery", timedelta(seconds=1))
    assert writing.losses() == Losses(lost=writing.acknowledged)


@pytest.mark.parametrize("kind", ["dns"])
def test_a_server_that_does_not_sync_loses_what_it_has_acknowledged(server, writing):
    """Knot then has the updates in its memory alone. Most others need a power cut for that."""
    server.stop()
    server.start(sync="no")
    writing.workload.start()
    assert writing.losses() == Losses()
    server.kill()
    server.start(sync="no")
    assert writing.losses().lost == writing.acknowledged


@pytest.mark.parametrize("sync", ["yes", "no"])
@pytest.mark.parametrize("kind", ["mariadb"])
def test_mariadb_loses_its_last_commits_unless_it_flushes_its_log(idle, sync):
    """That is `innodb_flush_log_at_trx_commit`."""
    entries = [entry(uuid4().hex, "web.mariadb", number) for number in range(1, 21)]
    idle.start(sync)
    with idle.client() as client:
        for line in entries:
            client.write(line)
        idle.kill()
    idle.start()
    with idle.client() as client:
        assert (entries[-1] in client.read_all()) == (sync == "yes")


@pytest.mark.parametrize("kind", ["smb"])
def test_the_report_says_what_became_of_an_open_file(server):
    """The machine stays up here, so its page cache keeps what was not flushed."""
    content = "what was flushed is there, what was not flushed is there"
    with server.client() as client:
        client.keep_open()
        assert client.remark() == f"a file that was open is still open; {content}"
        server.kill()
        server.start()
        assert client.remark().endswith(f"so a program must open it again; {content}")
