"""A cluster of the test bed as its administrator uses it."""

import json
import re
import subprocess
import sys
import time
from itertools import pairwise
from pathlib import Path

import psutil
from quorate.runs.run_folder import LATEST, PAGE
from quorate.runs.store import stored
from ruamel.yaml import YAML

from suites.checks.testbed.rack import BMC_PASSWORD, HERE, NET

QUORATE = Path(sys.executable).with_name("quorate")
USUAL = (
    "fence-device-shares-power", "cluster-started-by-hand", "fencing-gives-up", "one-ring",
    "corosync-killable", "cpu-weight-missing", "node-hangs-without-memory", "network-not-watched",
)  # fmt: skip
"""What `quorate check` finds in each cluster of the test bed."""
AS_FOUND, NOT_AS_FOUND = "The cluster is as found", "The cluster is NOT as found"
BAD_INCLUDE = "ssh {} 'echo Include /etc/apache2/missing.conf >>/etc/apache2/apache2.conf'"
UNIT = """for node in pcmk-1 pcmk-2; do
    printf '[Service]\\nExecStart=sleep infinity\\n{}\\n' |
        ssh $node 'cat >/etc/systemd/system/app.service; systemctl daemon-reload'
done"""
PCSD = "ssh pcmk-1 systemctl start pcsd & ssh pcmk-2 systemctl start pcsd; wait"
WHOLE = f"""timeout 180 ssh pcmk-1 "until crm_mon -1 | grep -q 'Online:.*pcmk-1.*pcmk-2' &&
    wget -qO- -T2 -t1 {NET}.100; do sleep 2; done
    crm_resource --wait; crm_mon -1r; cibadmin -Q -o constraints"
"""


class Run:
    """One call of `quorate test`, with the moment of each line that it printed."""

    def __init__(self, command, folder, interrupt=None):
        """`interrupt` is a text, and a function that gets the processes when that is printed."""
        self.lines, pipe = [], subprocess.PIPE
        with subprocess.Popen(command, stdout=pipe, stderr=subprocess.STDOUT, text=True) as process:
            for line in process.stdout:
                self.lines.append((time.time(), line.rstrip()))
                with (folder / "output.txt").open("a") as log:
                    log.write(f"{time.strftime('%T')} {line}")
                print(line, end="")
                if interrupt and interrupt[0] in line:
                    started = psutil.Process(process.pid).children(recursive=True)
                    interrupt[1]([each for each in started if each.name() != "ssh"])
        self.status, self.folder = process.returncode, (folder / "reports" / LATEST).resolve()
        self.text = "\n".join(line for _, line in self.lines)
        self.last = self.lines[-1][1]

    @property
    def verdicts(self):
        """Those of the tests with a fault."""
        return [*stored(self.folder).values()]

    @property
    def first_screen(self):
        """The text at the top of the page."""
        header = re.search("(?s)<header.*</header>", (self.folder / PAGE).read_text())[0]
        return " ".join(re.sub("<[^>]*>", " ", header).split())

    @property
    def statement(self):
        """What it says of the failed test among the verdicts."""
        return re.search(r"(?m)^FAIL .*(\n  .*)*", self.text)[0]

    @property
    def longest_silence_s(self):
        """The longest time between two lines."""
        return max(later[0] - earlier[0] for earlier, later in pairwise(self.lines))

    def moment_s(self, text):
        """Return when a text was first printed."""
        return next(at_s for at_s, line in self.lines if text in line)


class Bed:
    """A rack with a running cluster, and a folder for Quorate's files."""

    def __init__(self, rack, folder):
        self.rack, self.folder = rack, folder
        self.inventory = json.loads((rack.folder / "inventory.yml").read_text())
        entries = (f"- {{rule: {rule}, reason: pcs leaves it so, by: the test}}" for rule in USUAL)
        (folder / "accepted-risks.yml").write_text("\n".join(entries))

    def vary(self, *commands):
        """Change the cluster, and wait until Pacemaker has acted."""
        self.rack.sh("\n".join([*commands, "ssh pcmk-1 crm_resource --wait --timeout=3min"]))

    def follow(self, guide):
        """Set the cluster up by a file of `guides`. Return the probes that Quorate chooses."""
        self.vary((HERE / "guides" / f"{guide}.sh").read_text())
        subprocess.run(self.quorate("inventory", "admin@pcmk-1"), check=True)
        written = YAML(typ="safe").load(self.folder / "site-inventory.yml")
        self.inventory = written | {"allow": self.inventory["allow"]}
        return {name: service["probe"] for name, service in written["services"].items()}

    def quorate(self, *words):
        """Return the command line of Quorate in the rack's network."""
        ctrl_c = "--default-signal=INT"  # a job in the background ignores it
        state = f"XDG_STATE_HOME={self.folder}/state"
        return self.rack.inside("env", ctrl_c, f"--chdir={self.folder}", state, QUORATE, *words)

    def accept(self, tests="", *, interrupt=None, **keys):
        """Run the acceptance with other keys of the inventory. No run may show the password."""
        (self.folder / "inventory.yml").write_text(json.dumps(self.inventory | keys))
        options = "--inventory=inventory.yml", "--cluster-name=mycluster", "-k", tests
        run = Run(self.quorate("test", "smoke", *options), self.folder, interrupt)
        files = (file for file in self.folder.rglob("*") if file.is_file())
        assert not [file for file in files if BMC_PASSWORD.encode() in file.read_bytes()]
        assert "Traceback" not in run.text
        return run

    def restore(self, run):
        """Type the command that a run has printed, and return what `whole` does."""
        self.rack.sh(re.findall(r"`(sh \S+)`", run.text)[-1])
        return self.whole()

    def whole(self):
        """Check that the cluster serves, with nothing left of a fault. Return who serves."""
        state = self.rack.sh(WHOLE)
        assert not re.search("OFFLINE|UNCLEAN|standby|Failed Resource|Stopped|cli-prefer", state)
        return state.partition("\n")[0]
