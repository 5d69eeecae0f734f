"""Two clusters in one folder are no copies of one another."""

import pytest
from quorate.errors import InputError
from quorate.site.check.check import clusters
from quorate.site.rules.catalogue import RULES
from quorate.site.site import Site

from suites.checks.selftest.site.example import EXAMPLE

NODES = {"east": "north", "west": "south"}
NAME = {"cluster_name: example": "cluster_name: other"}
ADDRESSES = {"198.51.100.": "203.0.113.", "192.0.2.1": "192.0.2.3"}


def beside_example(folder, file, changes, other="b"):
    text = (EXAMPLE / file).read_text()
    changed = text
    for old, new in changes.items():
        assert old in changed
        changed = changed.replace(old, new)
    for name, content in (("a", text), (other, changed)):
        (folder / name).mkdir()
        (folder / name / file).write_text(content)
    return folder


@pytest.mark.parametrize(
    ("file", "changes"),
    [
        ("corosync.conf", NODES | NAME),
        ("corosync.conf", NODES | ADDRESSES),
        ("corosync.conf", NAME | ADDRESSES),
        ("crm.txt", NODES),
        ("drbd.res", NODES),
    ],
)
def test_two_clusters_are_refused_and_each_folder_is_read(tmp_path, file, changes):
    beside_example(tmp_path, file, changes)
    with pytest.raises(InputError, match=f"a/{file} .*east, west.*b/{file} .*of two clusters"):
        clusters([tmp_path])
    assert [len(clusters([tmp_path / name])) for name in "ab"] == [1, 1]


@pytest.mark.parametrize(
    ("file", "changes", "folder"),
    [
        ("corosync.conf", NAME, "b"),
        ("corosync.conf", ADDRESSES, "b"),
        ("corosync.conf", NODES, "b"),
        ("corosync.conf", NODES | NAME | ADDRESSES, "west"),
        ("crm.txt", {"west": "south"}, "b"),
        ("drbd.res", {"on east": "on EAST.example.net", "on west": "on south"}, "b"),
    ],
)
def test_a_wrong_copy_is_still_a_finding(tmp_path, file, changes, folder):
    [files] = clusters([beside_example(tmp_path, file, changes, folder)])
    assert RULES["files-differ"].hits(Site(files))


def test_the_command_says_the_cause_and_the_way_out_in_one_line(tmp_path, quorate):
    beside_example(tmp_path, "corosync.conf", NODES | NAME)
    done = quorate("check", tmp_path)
    done.refuses("(other: north, south) are of two clusters; give each cluster a folder")
