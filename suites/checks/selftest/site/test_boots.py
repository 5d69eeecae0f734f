"""A broken boot is told before it happens, and a sound one gives no alarm: see boots.txt."""

import os
import re
import subprocess

import pytest
from quorate.site.collect import probes
from quorate.site.collect.collect import as_files
from quorate.site.coverage import not_in_files
from quorate.site.drift.catalogue import drifts
from quorate.site.remedy import fill_in_names
from quorate.site.rules import boot, lacking, running
from quorate.site.site import Site
from quorate.site.twin.versions import collected_packages

from suites.checks.selftest.site.booting import BOOTS, Node
from suites.checks.selftest.site.collected import visits

pytestmark = pytest.mark.programs
RULES = (
    boot.fstab_device_missing,
    boot.fstab_swap_missing,
    boot.fstab_mounts_cluster_device,
    boot.bridge_lost_at_boot,
    lacking.network_missing_on_node,
    running.not_seen,
)


def findings(node):
    """Return what each rule says. Only the questions about the boot are asked."""
    answers = node.answers()
    assert "hunter2" not in "".join(answers.values())
    assert "no answer\n" not in answers.values()
    site, found = node.site(answers), {}
    effects = {one.text: one.at_boot for one in drifts(site)}
    for rule in RULES:
        for hit in rule.hits(site):
            if not re.search("finds (its |/usr/lib/ocf)", hit.text):
                said = (
                    f"{hit.text} {effects.get(hit.text)} {fill_in_names(rule.instead, hit.names)}\n"
                )
                found[rule.name] = found.get(rule.name, "") + said
    return found


@pytest.mark.parametrize(("title", "lines"), BOOTS, ids=[title for title, _ in BOOTS])
def test_boot(title, lines, tmp_path):
    node, rule = Node(tmp_path, lines), title.split()[0]
    found = findings(node)
    assert found.keys() == {rule} - {"OK"}, found
    assert [text for text in re.findall("(?m)^  > (.+)", lines) if text not in found[rule]] == []
    if "  paste\n" in lines:
        [command] = re.findall("type `(.+?)`", found[rule])
        assert node.type(command).returncode == 0
        assert findings(node) == {}


def test_libvirt_takes_the_command_for_autostart(tmp_path):
    [command] = re.findall("type `(.+?)`", *findings(Node(tmp_path, "VIRBR")).values())
    env = os.environ | {"LIBVIRT_DEFAULT_URI": "test:///default", "LC_ALL": "C"}
    assert "marked as autostarted" in subprocess.check_output(
        ["sh", "-c", command], env=env, text=True
    )


def test_findmnt_shows_the_line_until_it_is_fixed(tmp_path):
    node = Node(tmp_path, "DISKS\n/etc/fstab | /dev/sdz /etc ext4 defaults")
    [command] = re.findall("`(findmnt .+?)`", findings(node)["fstab-device-missing"])
    assert "unreachable" in "".join(re.findall(".*/dev/sdz.*", node.type(command).stdout))
    node.type("sed -i 's/ defaults/ nofail/' /etc/fstab")
    assert findings(node) == {}


def test_a_file_server_that_hangs_is_asked_once_and_is_not_sound(tmp_path):
    node = Node(tmp_path, "DISKS\n/etc/fstab | /nas/a /a ext4 loop\\n/nas/b /b ext4 loop")
    node.program("readlink", "#!/bin/sh\necho >>/asked; exec sleep 60\n")
    hurried = '[ $4 = readlink ] || exec /usr/bin/timeout "$@"; shift 3; /usr/bin/timeout 0.2 "$@"'
    node.program("timeout", f"#!/bin/sh\n{hurried}\n")
    found = findings(node)
    assert ([*found], found["not-seen"].count("whether east finds /nas/")) == (["not-seen"], 2)
    assert (tmp_path / "asked").read_text() == "\n"


def test_a_container_mounts_no_device(tmp_path):
    lines = "DISKS\n/etc/fstab | UUID=dead /a ext4 rw\nsays systemd-detect-virt -qc |"
    assert findings(Node(tmp_path, lines)) == {}


def test_the_folder_of_an_older_release_is_not_checked():
    def lines(*edits):
        site = Site(as_files(visits(*edits), "lab"))
        return [line for line in not_in_files.not_in_files(site, forecast=False) if "fstab" in line]

    [line] = lines()
    assert line.endswith("of alpha, bravo, arbiter fit the next boot: run `quorate collect` again")
    assert lines("*/running/fstab.out | |") == []


def test_the_kernel_is_read_without_drbd(tmp_path):
    node = Node(tmp_path, "DISKS")
    node.program("uname", "#!/bin/sh\necho 6.1.0-30-amd64\n")
    site = node.site(node.answers())
    assert collected_packages(site) == {"east": {"linux-image-6.1.0-30-amd64": "*"}}
    assert running.drbd_module_missing.hits(site) == []
    assert "kernels.out running_kernel\n" in probes.script(site, "east")
