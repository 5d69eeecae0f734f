"""Volumes and replicas are made once, in the order that DRBD needs, and seen to be in sync."""

import subprocess

import pytest
from quorate.fixtures.stack import drbd as module, lvm
from quorate.target.shell import ShellError
from quorate.waiting import Timeout


@pytest.fixture
def drbd(lab):
    """Data nodes whose replicas are connected and up to date."""
    lab.shell.answer("drbdadm adjust")
    lab.shell.answer("lv_tags")
    lab.shell.answer("cstate", "Connected\n")
    lab.shell.answer("dstate", "UpToDate/UpToDate\n")
    return lab


def bring_up(lab):
    module.install(lab)
    module.verify(lab)


def commands(lab, word):
    return [command for _, command in lab.shell.asked if word in command]


def filling(lab, tags):
    """Run the script of one replica, with programs that only print their names."""
    programs = [f"{name}() {{ echo {name}; }}" for name in ("drbdadm", "qemu-img", "lvchange")]
    script = "\n".join([f"lvs() {{ echo {tags}; }}", *programs, commands(lab, "create-md")[0]])
    return subprocess.check_output(["bash", "-c", script], text=True).split()


def test_a_disk_that_is_filled_is_not_filled_again(drbd):
    bring_up(drbd)
    assert filling(drbd, "filled") == commands(drbd, "new-current-uuid") == []


def test_a_disk_gets_metadata_first_then_its_content_then_its_tag(drbd):
    bring_up(drbd)
    assert len(commands(drbd, "--addtag filled")) == 4
    assert filling(drbd, "") == ["drbdadm", "qemu-img", "lvchange"]


def test_fresh_replicas_skip_their_first_synchronisation(drbd, monkeypatch):
    states, run = iter(["Inconsistent/Inconsistent", "UpToDate/UpToDate"] * 2), module._run
    monkeypatch.setattr(module, "_run", lambda *a: next(states) if "dstate" in a[-1] else run(*a))
    drbd.shell.answer("new-current-uuid")
    bring_up(drbd)
    assert commands(drbd, "new-current-uuid") == [
        "drbdadm new-current-uuid --clear-bitmap web",
        "drbdadm new-current-uuid --clear-bitmap shop",
    ]


@pytest.mark.usefixtures("clock")
def test_replicas_that_do_not_connect_are_told(drbd):
    drbd.shell.answer("cstate", "StandAlone\n")
    with pytest.raises(Timeout, match="replicas of web are Connected"):
        bring_up(drbd)


def test_a_volume_that_cannot_be_made_is_told(lab):
    lab.shell.answer("fstab")
    lab.shell.answer("lvcreate", code=5, stderr="insufficient free space")
    with pytest.raises(ShellError, match="insufficient free space"):
        lvm.install(lab)


def test_a_volume_that_is_not_there_is_told(lab):
    lab.shell.answer("^lvs vg_guests/web vg_guests/shop$")
    lvm.verify(lab)
    lab.shell.answer("^lvs ", code=5, stderr="Failed to find vg_guests/shop", on="bravo")
    with pytest.raises(ShellError, match=r"bravo: .*Failed to find vg_guests/shop"):
        lvm.verify(lab)
