"""`quorate init --from` makes a project in which each command tests the cluster's twin."""

import os
import shutil
import subprocess
import tarfile
from pathlib import Path

import pytest
from quorate.errors import Exit
from quorate.paths import CHECKOUT
from quorate.site.twin import folder

pytest_plugins = ["pytester"]
pytestmark = pytest.mark.programs
CUT = "suites/failover/test_power_cut.py::test_guest_moves_when_its_node_loses_power[mail]"
PASSWORD = "Zq7-of-the-switch"


@pytest.fixture
def files(pytester):
    """The example's files, with a password in them and a key beside them."""
    files = shutil.copytree(CHECKOUT / "examples/cluster", pytester.path / "files")
    text = (files / "crm.txt").read_text()
    assert " plug=1 " in text
    (files / "crm.txt").write_text(text.replace(" plug=1 ", f" plug=1 password={PASSWORD} "))
    (files / "authkey").write_text(PASSWORD)
    return files


def contents(top):
    return {file.relative_to(top): file.read_bytes() for file in top.rglob("*") if file.is_file()}


def test_in_a_clone_of_the_project_each_command_tests_the_twin(files, quorate, collected, pytester):
    assert quorate("init", "my cluster", "--from", "files/").code == Exit.OK
    git = "git -c user.name=test -c user.email=test@example.net"
    script = f"cd 'my cluster'; git init -q; git add .; {git} commit -qm All; git clone -q . ../ci"
    subprocess.run(["sh", "-ec", script], check=True)
    shutil.rmtree(files)
    shutil.rmtree("my cluster")
    os.chdir("ci")
    assert not [name for name, data in contents(Path()).items() if PASSWORD.encode() in data]

    items, _ = pytester.inline_genitems("suites/failover")
    assert CUT in [item.nodeid for item in items]
    assert collected("test", "failover")[0] == [item.nodeid for item in items]
    assert "its_node_loses_power[mail]" in quorate("night", "--collect-only").out
    assert CUT in quorate("gate", "corosync.token_ms=2000", "--collect-only").out

    drbd = shutil.copytree("cluster", Path("new")) / "drbd.res"
    drbd.write_text(drbd.read_text().replace("protocol C", "protocol A"))
    done = quorate("gate", "new")
    assert (done.code, "[check:replication-asynchronous]" in done.out) == (1, True)
    assert "password" not in done.out

    twin = contents(Path("twin"))
    assert "Now type: quorate test failover -m quick\n" in quorate("twin", "cluster").out
    assert contents(Path("twin")) == twin


def test_a_second_call_changes_nothing(files, quorate):
    with tarfile.open("files.tar.gz", "w:gz") as archive:
        archive.add("files")
    assert quorate("init", "p", "--from", "files.tar.gz", "--guest", "mail").code == Exit.OK
    first = contents(Path("p"))
    assert b"\nquorate_guests = mail\n" in first[Path("pytest.ini")]
    assert b"password=****" in first[Path("cluster/files/crm.txt")]
    quorate("init", "p", "--from", files).refuses("cluster: is there already; name a new folder")
    assert quorate("init", "--upgrade", "p").code == Exit.OK
    assert contents(Path("p")) == first


def test_masked_files_in_the_project_stay_as_they_are(files, quorate, monkeypatch):
    quorate("init", "p", "--from", files)
    before = contents(shutil.copytree("p/cluster", Path("here/cluster")))
    os.chdir("here")

    def interrupt(*_):
        Path("twin").mkdir()
        raise KeyboardInterrupt

    with monkeypatch.context() as patch:
        patch.setattr(folder, "write", interrupt)
        patch.setattr(os, "_exit", lambda _: None)
        assert quorate("init", "--from", "cluster").code == Exit.INTERRUPTED
    assert [*Path().iterdir()] == [Path("cluster")]
    assert quorate("init", "--from", "cluster").code == Exit.OK
    assert contents(Path("cluster")) == before


def test_a_copy_whose_masks_change_the_failover_is_refused(files, quorate):
    text = (files / "crm.txt").read_text()
    for node, value in (("east", "yes"), ("west", "no")):
        text = text.replace(f": {node} ", f": {node} attributes dongle-key={value} ", 1)
    (files / "crm.txt").write_text(f"{text}location dongle mail rule -inf: dongle-key eq no\n")
    quorate("init", "p", "--from", files).refuses("looks like a secret changes the twin")
    assert not [*Path("p").iterdir()]


@pytest.mark.parametrize(
    ("words", "why"),
    [
        ("p --from files/drbd.res", "no twin of files/drbd.res"),
        ("p --from nowhere", "nowhere: not found"),
        ("p --from files --guest shop", "no such VM"),
        ("files/p --from files", "the project would lie in it"),
        ("--from files", "has a password, which would be committed"),
        ("p --guest mail", "add --from"),
        ("p --upgrade --from files", "give only one"),
    ],
)
@pytest.mark.usefixtures("files")
def test_a_refusal_leaves_nothing(quorate, words, why):
    before = sorted(Path().rglob("*"))
    quorate("init", *words.split()).refuses(why)
    assert sorted(Path().rglob("*")) == before
