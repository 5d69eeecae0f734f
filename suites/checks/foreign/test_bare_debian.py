"""The manual's block, pasted into a bare Debian 12 and 13. The tests build on each other.

They need root and the network, and start no cluster. With UV_PYTHON_DOWNLOADS=automatic, uv
downloads its Python. Otherwise it gets a copy of this one, and the output says so.
"""

import json
import os
import re
import subprocess
import sys

import pytest
from quorate.errors import Exit

from suites.checks.foreign import bare, root as foreign
from suites.checks.selftest.manual import sample

pytestmark = pytest.mark.slow

SOURCE = f"QUORATE_SOURCE=git+file:///{foreign.PROJECT}"
FINDING = "[fence-device-missing]"
"""It is in the text of crmsh, so the check finds it only with that package."""


@pytest.fixture(scope="module", params=["trixie", "bookworm"])
def root(request, tmp_path_factory):
    """A bare Debian, with systemd's programs and a git repository of this checkout."""
    folder = tmp_path_factory.mktemp(request.param) / "root"
    bare.unpack(request.param, folder)
    bare.run(folder, f"apt-get update && {bare.INSTALL} systemd && rm -r /var/lib/apt/lists/*")
    git = ("git", "-c", "user.name=test", "-c", "user.email=test@example.net")
    commit = (*git, "commit", "--quiet", "--allow-empty", "--message=Test")
    subprocess.run(commit, cwd=folder / foreign.PROJECT, check=True)
    return folder


@pytest.fixture(scope="module")
def block(root):
    """The manual's block, after the line that names the source."""
    python = "" if bare.may_download_python() else bare.offer_this_python(root)
    return f"{python}\n{SOURCE}\n{sample('install')}"


def enabled_services(root):
    """Return the names of the units that start when `root` boots."""
    names = {link.name for link in root.glob("etc/systemd/system/*.wants/*")}
    assert "apt-daily.timer" in names
    return names


def test_without_a_source_the_block_installs_nothing(root):
    """Given a bare Debian and no source, when the block is pasted, then one line asks for it."""
    [line] = bare.run(root, sample("install"), 1).splitlines()
    assert line.endswith("QUORATE_SOURCE: name the source of Quorate")
    assert bare.run(root, "command -v python3 git make gcc uv", 1) == ""


def test_the_block_ends_with_a_check_of_the_example(root, block, capsys):
    """Given a bare Debian, when root pastes the block, then the example's errors are shown."""
    before = os.times()
    said = bare.run(root, block)
    spent = os.times_result(now - then for now, then in zip(os.times(), before, strict=True))
    took = f"{spent.elapsed:.0f} s, with {spent.children_user + spent.children_system:.0f} s of CPU"
    python = "a download" if bare.may_download_python() else f"a copy of {sys.base_prefix}"
    with capsys.disabled():
        print(f"\nThe block took {took}. Its Python is {python}.")
    _, _, of_check = said.partition("Cluster example")
    assert FINDING in of_check
    assert "is not installed" not in of_check
    assert not {"corosync.service", "pacemaker.service"} & enabled_services(root)


def test_a_user_has_quorate_and_pytest(root):
    """Given the installation, when a user makes a project, then both commands work in it."""
    bare.run(root, "quorate init project", as_user=True)
    check = "cd project; quorate check examples/cluster-with-mistakes"
    assert FINDING in bare.run(root, check, Exit.FAILED, as_user=True)
    listed = bare.run(root, "cd project; pytest --collect-only", as_user=True)
    assert "test_my_guest_survives_a_power_cut" in listed


def test_the_doctors_command_completes_the_lab(root):
    """Given root's project, when he types what `doctor` prints, then the lab lacks nothing."""
    bare.run(root, "quorate init project")
    said = bare.run(root, "cd project; quorate doctor --json", Exit.FAILED)
    [install] = re.findall(r"type `(sh .*?)`", said)
    bare.run(root, install)
    assert not {"libvirtd.service", "fence_virtd.service"} & enabled_services(root)
    found = json.loads(bare.run(root, "cd project; quorate doctor --json"))
    verdicts = {need["what"]: need["verdict"] for need in found}
    assert (verdicts["host packages"], verdicts["Python modules"]) == ("ok", "ok")


def test_the_block_also_upgrades(root, block):
    """Given a new commit of the source, when the block is pasted again, then it is installed."""
    commit = "git -c user.name=test -c user.email=test@example.net commit -qam Newer"
    change = f"sed -i 's/^version = .*/version = \"99\"/' pyproject.toml && {commit}"
    bare.run(root, f"cd /{foreign.PROJECT} && {change}")
    assert FINDING in bare.run(root, block)
    assert bare.run(root, "quorate --version").split()[-1] == "99"


def test_a_checkout_finds_a_python_that_only_uv_knows(root):
    """Given uv's Python outside the PATH, when make asks for a Python, then it gets that one."""
    without_link = "PATH=/opt/uv/bin:/usr/bin XDG_DATA_HOME=/opt"
    python = f"sh /{foreign.PROJECT}/harness/quorate/host/python.sh"
    assert bare.run(root, f"{without_link} {python} --version").startswith("Python 3.15.")


def test_a_checkout_finds_the_blocks_python(root):
    """Given the installation, when `make check` is typed in a clone, then it needs no more."""
    check = "make check FILES=examples/cluster-with-mistakes ARGS=--fail-on=never"
    assert FINDING in bare.run(root, f"cd /{foreign.PROJECT}; {check}")
