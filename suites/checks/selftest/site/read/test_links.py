"""The walk through a cluster's folder leaves out nothing in silence."""

import shutil
from pathlib import Path

import pytest
from quorate.errors import InputError
from quorate.site.read import files, post
from quorate.site.read.files import find

COROSYNC = "totem {\n  version: 2\n}\n"


@pytest.fixture
def cluster(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    for folder in (Path("cluster/east"), Path("west")):
        folder.mkdir(parents=True)
        (folder / "corosync.conf").write_text(COROSYNC)
    return Path("cluster")


def names_read(path):
    return [source.name for source in find(path).sources]


def names_skipped(path):
    return sorted(name for names in find(path).skipped.values() for name in names)


def test_a_linked_folder_is_read_and_a_loop_ends(cluster):
    (cluster / "west").symlink_to("../west")
    Path("west/back").symlink_to("../cluster")
    assert names_read(cluster) == ["cluster/east/corosync.conf", "cluster/west/corosync.conf"]
    assert (names_skipped(cluster), find(cluster).damaged) == ([], [])


def test_a_hidden_folder_and_a_link_upwards_are_named(cluster):
    Path("west").rename(cluster / ".west")
    (cluster / ".git").mkdir()
    (cluster / "up").symlink_to("..")
    assert names_read(cluster) == ["cluster/east/corosync.conf"]
    assert names_skipped(cluster) == ["cluster/.west/", "cluster/up/"]


def test_a_link_to_a_node_that_is_gone_is_an_error(cluster):
    (cluster / "west").symlink_to("../gone")
    [error] = find(cluster).damaged
    assert error.startswith("cluster/west: cannot be read")


def test_links_in_an_archive_are_named(cluster):
    (cluster / "west").symlink_to("../west")
    (cluster / "corosync.conf").symlink_to("east/corosync.conf")
    archive = Path(Path(shutil.make_archive("cluster", "tar", cluster)).name)
    assert names_skipped(archive) == ["cluster.tar/corosync.conf (link)"]
    [error] = find(archive).damaged
    assert error.startswith("cluster.tar/west: is only a link to ../west; pack it with")


def test_too_much_is_refused_before_a_long_file_is_parsed(cluster, monkeypatch):
    for number in range(3):
        (cluster / f"{number}.res").write_text("resource r {}\n" + "#" * files.LONG)
    assert names_read(cluster)[:3] == [f"cluster/{number}.res" for number in range(3)]
    monkeypatch.setattr(files, "ALTOGETHER", 2 * files.LONG)
    monkeypatch.setattr(post, "split", lambda *_, **__: pytest.fail("it was parsed"))
    with pytest.raises(InputError, match="over 2 MiB to check"):
        find(cluster)
