"""Debian 14 has no Vagrant, and Python 3.15 in /usr. The tests build on each other.

They need root and the network, and start no cluster.
"""

import json
import shutil
import sys

import pytest
from quorate.errors import Exit

from suites.checks.foreign import bare, root as foreign

pytestmark = pytest.mark.slow

IN_CHECKOUT = f"set -e; cd /{foreign.PROJECT}"
USES_LIBRARIES = """
import bz2, compression.zstd, ctypes, decimal, lzma, pyexpat, socket, sqlite3, ssl, subprocess, sys
import libvirt
print(socket.gethostbyname("localhost"), libvirt.open("test:///default").listDomainsID())
print("libvirt", libvirt.getVersion(), open("/etc/debian_version").read())
subprocess.run([sys.executable, "-c", "import quorate, sys; print(sys.base_prefix)"], check=True)
"""


@pytest.fixture(scope="module")
def root(tmp_path_factory):
    """A bare Debian 14 with its own Python 3.15, and make."""
    folder = tmp_path_factory.mktemp("forky") / "root"
    bare.unpack("forky", folder)
    bare.run(folder, f"apt-get update && {bare.INSTALL} ca-certificates make python3.15")
    return folder


def test_a_python_without_pip_and_headers_is_refused_before_the_build(root):
    """Given only python3.15, when `make ready` runs, then one line names the other packages."""
    said = bare.run(root, f"{IN_CHECKOUT}; make ready", 2)
    assert "install python3.15-venv and python3.15-dev" in said
    assert not [*(root / foreign.PROJECT).glob(".lab/debian.*/*")]


def test_the_tree_takes_the_python_of_the_system(root):
    """Given those packages, when `make ready` runs, then the lab lacks nothing."""
    bare.run(root, f"{bare.INSTALL} python3.15-venv python3.15-dev")
    assert "copying /usr/bin/python3.15" in bare.run(root, f"{IN_CHECKOUT}; make ready")
    found = json.loads(bare.run(root, f"{IN_CHECKOUT}; .venv/bin/quorate doctor --json"))
    assert found[1]["detail"].startswith("in the Debian tree: all ")
    assert bare.run(root, f"{IN_CHECKOUT}; make --silent ready") == ""
    listed = bare.run(root, f"{IN_CHECKOUT}; make failover ARGS=--collect-only")
    assert "test_guest_moves_when_its_node_loses_power" in listed


@pytest.mark.parametrize("as_user", [False, True])
def test_that_python_loads_its_own_libraries_and_the_trees(root, as_user):
    """Given the copy, whose libraries are newer, then it also runs Debian 13's libvirt."""
    lines = f"{IN_CHECKOUT}; .venv/bin/python -u - <<'END'{USES_LIBRARIES}END"
    address, domains, _, libvirt, debian, prefix = bare.run(root, lines, as_user=as_user).split()
    assert (address, domains, prefix) == ("127.0.0.1", "[1]", "/usr")
    assert (libvirt[:2], debian[:3]) == ("11", "13.")


def test_an_upgrade_of_that_python_renews_the_copy(root):
    """Given a newer file of Python, when `make ready` runs, then the tree gets it."""
    said = bare.run(root, f"{IN_CHECKOUT}; touch /usr/bin/python3.15; make ready")
    assert "copying /usr/bin/python3.15" in said
    bare.run(root, f"{IN_CHECKOUT}; .venv/bin/python -c 'import libvirt'")


def test_a_python_that_was_compiled_for_another_folder_runs_in_the_tree(root):
    """Given a moved Python, as uv's is, then each of its names in an environment works."""
    shutil.copytree(sys.base_prefix, root / "opt/moved", symlinks=True, dirs_exist_ok=True)
    tree = "/opt/moved/bin/python3 -IS harness/quorate/host/tree/__main__.py"
    bare.run(root, f"{IN_CHECKOUT}; QUORATE_LAB_DIR=.lab {tree} venv /srv/venv")
    for name in ("python", "python3", "python3.15"):
        show = f"/srv/venv/bin/{name} -c 'import sys; print(sys.base_prefix)'"
        said = bare.run(root, f"{IN_CHECKOUT}; {show}")
        assert said == "/opt/moved\n"


def test_the_light_installation_gets_the_rest_in_the_tree(root):
    """Given uv and that Python, when root asks for a lab, then a whole Quorate answers."""
    uv = "python3.15 -m venv /opt/uv; /opt/uv/bin/pip install uv; PATH=$PATH:/opt/uv/bin"
    install = "uv tool install --no-python-downloads --python 3.15 ./light"
    bare.run(root, f"{IN_CHECKOUT}; {uv}; {install}; ~/.local/bin/quorate init ~/project")
    in_project = f"cd project; export QUORATE_LAB_DIR=/{foreign.PROJECT}/.lab"
    said = bare.run(root, f"{in_project}; ~/.local/bin/quorate up --profile none", Exit.USAGE)
    assert "debian-12" in said.splitlines()[-1]
    listed = bare.run(root, f"{in_project}; $QUORATE_LAB_DIR/debian.venv/bin/pytest --collect-only")
    assert "test_my_guest_survives_a_power_cut" in listed
