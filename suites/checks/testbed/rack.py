"""Three servers with BMCs, as containers in namespaces of their own. It needs root."""

import hashlib
import os
import shutil
import subprocess
import uuid
from collections.abc import Sequence
from datetime import timedelta
from pathlib import Path

import psutil
from quorate.command import run
from quorate.errors import LabError
from quorate.waiting import wait_until

HERE = Path(__file__).resolve().parent
NET = "10.88.0"
"""Server N has the address 1N, and its BMC 2N. The second network is 10.88.1."""
BMC_PASSWORD = "Xk4-testbed-bmc"
SERVERS = (1, 2, 3)
DELAYS = {"firmware_s": 5, "switching_s": 1}
"""Files that a test may change: the time before a boot, and that from an order to the loss of
power. Without the second, two nodes could not fence each other."""
NAMESPACES = ("--net", "--mount", "--pid", "--cgroup")
PRELUDE = """set -eu
pcs() { ssh pcmk-1 pcs "${@@Q}"; }
power() {
    chroot "$RACK/node$2/root" ipmitool -I lanplus -C 3 -H "$NET.2$2" \\
        -U fencer -P "$BMC_PASSWORD" chassis power "$1"
}
both() { ssh -n pcmk-1 "$1"; ssh -n pcmk-2 "$1"; }
until_true() { timeout 180 ssh -n pcmk-1 "until $1; do sleep 2; done"; }
await() { for node; do timeout 300 sh -c "until ssh -q $node true; do sleep 0.5; done"; done; }
"""
SSH_CONFIG = """IdentityFile {0}/key
IdentitiesOnly yes
UserKnownHostsFile {0}/known_hosts
UpdateHostKeys no
ConnectTimeout 20
"""


class Rack:
    """All of it is in one folder and one cgroup, so several can run side by side."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        mounts = [each for each in psutil.disk_partitions(all=True) if each.fstype == "cgroup2"]
        if os.geteuid() or not mounts:
            raise LabError("the test bed needs root and cgroup v2; type `sudo make testbed`")
        name = f"quorate-testbed-{hashlib.sha256(bytes(folder)).hexdigest()[:12]}"
        self._cgroup = Path(mounts[0].mountpoint, name)

    def install(self, names: Sequence[str]) -> None:
        """Make new disks. A server without a name in `names` stays off."""
        hosts = "127.0.0.1 localhost\n" + "".join(
            f"{NET}.1{number} pcmk-{number}.example.test pcmk-{number}\n" for number in SERVERS
        )
        for number in SERVERS:
            etc = self.folder / f"node{number}/disk/etc"
            etc.mkdir(parents=True)
            (etc / "hosts").write_text(hosts)
            (etc / "hostname").write_text(f"pcmk-{number}\n")
            (etc / "machine-id").write_text(f"{uuid.uuid4().hex}\n")
            if number <= len(names):
                (self.folder / f"node{number}/on").touch()
        (self.folder / "hosts").write_text(hosts)

    def start(self, tree: Path, *, detached: bool = False) -> None:
        """Switch the servers on. Unless it is detached, the rack ends with this process."""
        (self.folder / "ssh_config").write_text(SSH_CONFIG.format(tree))
        (self.folder / "firmware_s").write_text("0")
        self._cgroup.mkdir()
        command = [
            *(() if detached else ("setpriv", "--pdeathsig", "KILL")),
            *("env", f"--chdir={self.folder}", "unshare", *NAMESPACES, "--kill-child"),
            *("--mount-proc", "bash", f"{HERE}/rack.sh", f"{tree}/rootfs"),
        ]
        log = self.folder / "rack.log"
        files = [
            (os.POSIX_SPAWN_OPEN, 0, os.devnull, os.O_RDONLY, 0),
            (os.POSIX_SPAWN_OPEN, 1, log, os.O_WRONLY | os.O_CREAT, 0o644),
            (os.POSIX_SPAWN_DUP2, 1, 2),
        ]
        command = ["setsid", *self._in_cgroup(command)]
        pid = os.posix_spawnp(command[0], command, os.environ, file_actions=files)
        wait_until(f"the rack runs (see {log})", (self.folder / "ready").exists)
        (self.folder / "pid").write_text(str(psutil.Process(pid).children()[0].pid))
        on = (number for number in SERVERS if (self.folder / f"node{number}/on").exists())
        self.sh('await "$@"', *(f"pcmk-{number}" for number in on))
        for name, seconds in DELAYS.items():
            (self.folder / name).write_text(str(seconds))
        (self.folder / "power.log").write_text("")

    def stop(self) -> None:
        """Kill all that runs in it. The disks stay."""
        if self._cgroup.exists():
            (self._cgroup / "cgroup.kill").write_text("1")
            every = timedelta(seconds=0.1)
            wait_until("the rack has ended", lambda: not self.is_up, every=every)
            run(["find", self._cgroup, "-type", "d", "-delete"], hint="remove it by hand")
        for name in ("ready", "pid"):
            (self.folder / name).unlink(missing_ok=True)
        for mounted in (*self.folder.glob("node*/root"), *self.folder.glob("node*/work")):
            shutil.rmtree(mounted)

    def remove(self) -> None:
        """Stop it, and delete its folder."""
        self.stop()
        if self.folder.exists():
            shutil.rmtree(self.folder)

    @property
    def is_up(self) -> bool:
        """Whether anything runs in it."""
        events = self._cgroup / "cgroup.events"
        return events.exists() and "populated 1" in events.read_text()

    @property
    def switched(self) -> list[str]:
        """What the BMCs have really done since the start, as `pcmk-1 off`."""
        lines = (self.folder / "power.log").read_text().splitlines()
        return [line.partition(" ")[2] for line in lines]

    def inside(self, *command: str | Path) -> list[str]:
        """Return a command line that runs a command in the rack's network."""
        if not self.is_up:
            raise LabError(f"{self.folder.name} is down; start it with `up`")
        enter = ["nsenter", "--target", (self.folder / "pid").read_text(), *NAMESPACES]
        return self._in_cgroup([*enter, "env", f"--chdir={Path.cwd()}", *map(str, command)])

    def sh(self, script: str, *arguments: str) -> str:
        """Run a script in the rack's network, with the functions of `PRELUDE`."""
        command = self.inside("bash", "-c", PRELUDE + script, "script", *arguments)
        done = subprocess.run(command, input="", capture_output=True, text=True, check=False)
        if done.returncode:
            raise LabError(f"a script has failed in {self.folder}:\n{done.stdout}{done.stderr}")
        return done.stdout

    def _in_cgroup(self, command: list[str]) -> list[str]:
        join = ["sh", "-c", 'echo 0 >"$0/cgroup.procs" && exec "$@"', str(self._cgroup)]
        facts = [f"NET={NET}", f"BMC_PASSWORD={BMC_PASSWORD}", f"RACK={self.folder}"]
        return [*join, "env", "--unset=SSH_AUTH_SOCK", *facts, *command]
