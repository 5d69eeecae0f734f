"""Quorate on a Linux without apt, dpkg, compiler and Debian's keys. The tests build on each other.

They need root, the network, and micromamba for a newer Python. They start no cluster.
"""

import json
import os
import shutil
import signal
import subprocess
import sys
import urllib.request
from pathlib import Path

import psutil
import pytest
from quorate.errors import Exit
from quorate.host.tree import archive
from quorate.paths import CHECKOUT

from suites.checks.foreign import root as foreign
from suites.checks.foreign.mirror import serving

pytestmark = pytest.mark.slow

NEWER = "/opt/python/bin/python3"
TRUSTING = f"export SSL_CERT_FILE=/{foreign.AUTHORITIES} PIP_CERT=/{foreign.AUTHORITIES}"
LIBVIRTD = """
from pathlib import Path
import libvirt
from quorate.lab.capsule import Capsule
from quorate.lab.state import State
state = State(Path(".lab").resolve())
state.prepare()
capsule = Capsule(state)
capsule.start(keep=False)
print("libvirt", libvirt.open(capsule.libvirt_uri).getLibVersion())
capsule.spawn(["cat", "/etc/os-release"], log_to=state.folder / "seen").wait()
print((state.folder / "seen").read_text())
capsule.stop()
"""


@pytest.fixture(scope="module")
def root(tmp_path_factory):
    """The root file system, with a clone of this checkout and a wheel of the light installation."""
    folder = tmp_path_factory.mktemp("foreign") / "root"
    foreign.build(folder)
    foreign.copy_project(folder / foreign.PROJECT)
    python = ("--prefix", folder / "opt/python", "--relocate-prefix=/opt/python", "python=3.15")
    subprocess.run(["micromamba", "create", "-qy", "-c", "conda-forge", *python], check=True)
    wheel = ("wheel", "-q", "--no-deps", "--no-build-isolation", "-w", folder / "srv")
    subprocess.run([sys.executable, "-m", "pip", *wheel, CHECKOUT / "light"], check=True)
    logs = CHECKOUT / "suites/checks/selftest/captured/incidents.tar.xz"
    subprocess.run(["tar", "-xf", logs, "-C", folder / "srv", "--no-same-permissions"], check=True)
    subprocess.run(["chmod", "-R", "a+rX", folder / "srv"], check=True)
    return folder


@pytest.fixture
def run(root):
    """Runs a line in the project. Afterwards nothing else may differ but the user's own files."""

    def typed(line, status=0, *, as_user=False):
        command = foreign.command(root, f"cd /{foreign.PROJECT}; {line}", as_user=as_user)
        done = subprocess.run(
            command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False
        )
        assert done.returncode == status, done.stdout
        return done.stdout

    before, mounts = foreign.contents(root), Path("/proc/self/mounts").read_text()
    yield typed
    changed = foreign.changes(before, foreign.contents(root))
    assert [path for path in changed if not path.startswith(("home/ada/", "opt/python/"))] == []
    assert str(root) not in Path("/proc/self/mounts").read_text().replace(mounts, "")


def test_the_root_has_nothing_of_debian(run):
    """Given the root, then it has Python 3.9, and no installer, compiler or keyring."""
    assert run("python3 --version").startswith("Python 3.9.")
    assert run("for name in apt-get dpkg cc gcc perl; do command -v $name || :; done") == ""
    assert run("find /etc /usr -name '*keyring*' -o -name 'trusted.gpg*'") == ""


def test_a_user_checks_and_explains_from_a_wheel(run):
    """Given a user with Python 3.15 and the wheel, then both answer, and say what they lack."""
    run(f"{TRUSTING}; {NEWER} -m venv ~/light; ~/light/bin/pip install /srv/*.whl", as_user=True)
    check = "~/light/bin/quorate check examples/cluster-with-mistakes"
    said = run(check, Exit.FAILED, as_user=True)
    assert "[replication-asynchronous]" in said
    assert "crm is not installed, so text of crmsh is not read" in said
    said = run("~/light/bin/quorate explain /srv/stop_times_out --page ~/page.html", as_user=True)
    assert "pcmk-1 was fenced" in said
    assert "crm_simulate is not installed, so " in said
    project = "~/light/bin/quorate init ~/mine --from examples/cluster-with-mistakes"
    assert "A new project is in" in run(project, as_user=True)
    [line] = run("~/light/bin/quorate up", Exit.LAB, as_user=True).splitlines()
    assert "this is the light installation" in line


def test_a_user_checks_from_a_checkout(run, root):
    """Given a user's checkout, when he types `make check`, then it installs all that it needs."""
    check = f"{TRUSTING}; cp -r . ~/own; cd ~/own; make check FILES=examples/cluster-with-mistakes"
    assert "needs Python 3.15 or newer" in run(f"PATH=/usr/bin:/bin; {check}", 2, as_user=True)
    shutil.rmtree(root / "home/ada/own")
    ensurepip = next(root.glob("opt/python/lib/python3.15/ensurepip"))
    hidden = ensurepip.rename(ensurepip.with_name("hidden"))
    said = run(f"PATH=/usr/bin:/bin; {check} PYTHON={NEWER}", 2, as_user=True)
    hidden.rename(ensurepip)
    assert "this Python has no pip; install the package python3.15-venv" in said
    shutil.rmtree(root / "home/ada/own")
    said = run(f"PATH=/usr/bin:/bin; {check} PYTHON={NEWER}", 2, as_user=True)
    assert "[replication-asynchronous]" in said
    assert "type the same with sudo" in run("cd ~/own; make failover", 2, as_user=True)


def test_a_bad_signature_is_refused(run, root):
    """Given a mirror that has changed one word of Debian's list, then nothing is unpacked."""
    with urllib.request.urlopen(f"{archive.mirror()}/dists/trixie/InRelease") as answer:
        changed = answer.read().replace(b"Label: Debian", b"Label: Forged")
    with serving({"dists/trixie/InRelease": changed}) as url:
        said = run(f"no_proxy=127.0.0.1 QUORATE_MIRROR={url} make ready", 2)
    assert "InRelease has no good signature of Debian" in said
    assert not [*(root / foreign.PROJECT).glob(".lab/debian.*/*")]


@pytest.mark.parametrize(
    ("ending", "moment"), [(signal.SIGINT, "packages/*.deb"), (signal.SIGKILL, "*/new/usr/bin/apt")]
)
@pytest.mark.usefixtures("run")
def test_an_interrupted_build_leaves_no_tree_and_no_process(root, ending, moment):
    """Given a build that downloads or installs, when it is ended, then its downloads are kept."""
    labs = root / foreign.PROJECT / ".lab"
    command = foreign.command(root, f"cd /{foreign.PROJECT}; make ready")
    command = ["env", "--default-signal=INT", *command]  # a job in the background ignores it
    make = psutil.Popen(command, stderr=subprocess.PIPE, text=True, start_new_session=True)
    while not any(labs.glob(f"debian.part/{moment}")):
        assert not psutil.wait_procs([make], timeout=0.2)[0], make.stderr.read()
    started = make.children(recursive=True)
    os.killpg(make.pid, ending)
    assert "Traceback" not in make.communicate(timeout=60)[1]
    assert psutil.wait_procs(started, timeout=60)[1] == []
    assert not (labs / "debian.tree").exists()
    assert any(labs.glob("debian.part/packages/*.deb"))


def test_the_same_command_then_builds_the_tree(run, root):
    """Given what the interrupts have left, when `make tools` runs, then the lab lacks nothing."""
    assert "the Debian tree is built" in run("make tools")
    found = json.loads(run(". .venv/bin/activate; quorate doctor --json"))
    assert found[1]["detail"].startswith("in the Debian tree: all ")
    assert run("make --silent tools") == ""
    assert run("find .lab/debian.tree/usr -type f -perm /6000") == ""
    assert not (root / foreign.PROJECT / ".lab/debian.part").exists()


def test_a_labs_processes_stay_in_the_tree(run):
    """Given the tree, when a capsule starts, then libvirt answers and its processes see Debian."""
    said = run(f".venv/bin/python - <<'END'{LIBVIRTD}END")
    assert "libvirt 11" in said
    assert "trixie" in said


def test_the_later_commands_find_the_tree_and_the_machines_files(run, root):
    """Given the tree, when the README's commands are typed, then each has its programs."""
    shutil.copytree(CHECKOUT / "examples/cluster-with-mistakes", root / "etc/corosync")
    forecast = "If east loses power now"
    assert forecast in run("make check FILES=/etc/corosync ARGS=--fail-on=never")
    active = ". .venv/bin/activate;"
    assert forecast in run(f"{active} cd /etc; quorate check corosync", Exit.FAILED)
    assert forecast in run(f"{active} quorate check /etc/corosync", Exit.FAILED, as_user=True)
    shutil.rmtree(root / "etc/corosync")
    run(f"{active} quorate twin examples/cluster --into twin")
    listed = run(f"{active} quorate test failover -m quick --plan twin --collect-only")
    assert "test_guest_moves_when_its_node_loses_power" in listed
    assert "tests collected" in run("make failover ARGS=--collect-only")


def test_collect_uses_the_machines_own_ssh(run, root):
    """Given a machine with an ssh, when `collect` runs in the tree, then that one logs in."""
    ssh = root / "usr/bin/ssh"
    ssh.write_text(
        '#!/bin/sh\n. /etc/os-release; echo "$ID in $PWD with $SSH_AUTH_SOCK" >&2; exit 255'
    )
    ssh.chmod(0o755)
    said = run("SSH_AUTH_SOCK=/run/agent .venv/bin/quorate collect localhost", Exit.LAB)
    ssh.unlink()
    assert f"other in /{foreign.PROJECT} with /run/agent" in said


def test_the_light_installation_gets_the_rest_in_the_tree(run):
    """Given the wheel, when root asks for a lab, then a whole Quorate in the tree answers."""
    mine = f"export QUORATE_LAB_DIR=$PWD/.lab PATH=/home/ada/light/bin:$PATH; {TRUSTING}"
    line = (
        f"{mine}; quorate init /home/ada/project; cd /home/ada/project; quorate up --profile none"
    )
    assert "debian-12" in run(line, Exit.USAGE).splitlines()[-1]
    line = f"{mine}; cd /home/ada/project; quorate doctor --json; quorate test --collect-only"
    said = run(line)
    assert "in the Debian tree: all " in said
    assert "test_my_guest_survives_a_power_cut" in said
    assert "installing" not in said


def test_the_tree_takes_a_python_in_usr_local(run, root):
    """Given a Python in a folder that the tree hides, then a copy runs with the tree's libc."""
    shutil.copytree(
        root / "opt/python", root / "usr/local.new", symlinks=True, copy_function=os.link
    )
    swap = "mv /usr/local /usr/local.old; mv /usr/local.new /usr/local"
    back = "trap 'rm -r /usr/local; mv /usr/local.old /usr/local' EXIT"
    show = "import libvirt, os, ssl, sys; print(sys.base_prefix, os.confstr('CS_GNU_LIBC_VERSION'))"
    said = run(f'{swap}; {back}; rm -r .venv; make ready; .venv/bin/python -c "{show}"')
    assert said.endswith("/usr/local glibc 2.41\n")


def test_make_clean_removes_the_tree(run, root):
    """Given all that, when `make clean` runs, then the clone is as it was."""
    run("make clean")
    assert not [*(root / foreign.PROJECT).glob(".lab"), *(root / foreign.PROJECT).glob(".venv")]
    assert subprocess.check_output(["git", "clean", "-n"], cwd=root / foreign.PROJECT) == b""
