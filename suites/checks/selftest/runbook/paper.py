"""A cluster on paper: Pacemaker's own tools on a CIB in a file, and stand-ins for the rest.

Each command runs in namespaces with its node's name, and that node's /etc, /run and /var/lib. So a
block of the runbook that goes wrong changes nothing of this machine.
"""

import os
import shlex
import shutil
import subprocess
from pathlib import Path

from quorate.fixtures.operations.runbook import CHECK
from quorate.programs import quorate_safe
from quorate.programs.safe import Unanswered, forecast

from suites.checks.selftest.runbook import outputs

ON = """node=$PAPER/$1; shift
[ -d "$node" ] && [ ! -e "$node/off" ] || { echo "ssh: No route to host" >&2; exit 255; }
export PATH=$node/bin:$PAPER/bin:/usr/sbin:/usr/bin HOME=$node
exec unshare -mu $FIRST sh -ec 'hostname "${HOME##*/}"; unset FIRST
for each in etc run var/lib var/log var/cache proc; do mount -n --bind "$HOME/$each" "/$each"; done
exec "$@"' sh "$@"
"""
SSH = """while :; do
  case $1 in -n) exec </dev/null;; -o) shift;; --) ;; *) break;; esac; shift
done
node=$1; shift
exec on "$node" sh -c "$*"
"""
ACT = "crm_simulate -x $CIB_file -S -O $CIB_file.new $* >/dev/null && mv $CIB_file.new $CIB_file"
RECORD = 'echo "${HOME##*/}: ${0##*/} $*" >>"$PAPER/changes"'
QUERY = 'case $* in *--query*) exec /usr/sbin/crm_attribute "$@";; esac'
CHANGING = "systemctl apt-get vgcreate vgremove pvremove lvcreate stonith_admin losetup"
COMMON = {
    "on": ON,
    "ssh": SSH,
    "act": ACT,
    "crm_attribute": f'{QUERY}; {RECORD}; /usr/sbin/crm_attribute "$@" && act',
    "crmadmin": "echo Controller on alpha in state S_IDLE: ok",
    "crm_node": "uname -n",
    "ps": "true",
    "ping": "exit 1",
    "getent": "true",
    **dict.fromkeys(CHANGING.split(), RECORD),
}


def pairs(section, of, **values):
    """An underscore at the end of a name keeps the others; else they stand for hyphens."""
    names = {k[:-1] if k[-1] == "_" else k.replace("_", "-"): v for k, v in values.items()}
    listed = "".join(f'<nvpair id="{of}-{k}" name="{k}" value="{v}"/>' for k, v in names.items())
    return f'<{section} id="{of}-{section}">{listed}</{section}>'


def primitive(name, inner="", agent="ocf:heartbeat:Dummy"):
    kind, provider, program = agent.split(":")
    provider = f'provider="{provider}"' if provider else ""
    return f'<primitive id="{name}" class="{kind}" {provider} type="{program}">{inner}</primitive>'


def promotable(name, inner=""):
    meta = pairs("meta_attributes", name, promotable="true", clone_max=2)
    return f'<clone id="{name}-clone">{meta}{primitive(name, inner, "ocf:linbit:drbd")}</clone>'


def location(resource, node, score="-INFINITY"):
    return f'<rsc_location id="{resource}-{node}" rsc="{resource}" node="{node}" score="{score}"/>'


def colocation(resource, leader, score="INFINITY", more=""):
    ends = f'rsc="{resource}" with-rsc="{leader}" score="{score}" {more}'
    return f'<rsc_colocation id="{resource}-with-{leader}" {ends}/>'


FENCE = primitive("fence", agent="stonith::fence_ipmilan")
DRBD = promotable("drbd", pairs("instance_attributes", "drbd", drbd_resource_="web"))


class Paper:
    """By default two nodes with `two_node`, and the VM `web` on alpha."""

    def __init__(self, folder, nodes=("alpha", "bravo")):
        self.folder, self.nodes = folder, nodes
        self.environment = {"PAPER": str(folder), "CIB_file": str(folder / "cib.xml")}
        self.environment |= {"PATH": os.environ["PATH"], "FIRST": "--map-root-user"}
        for name, script in COMMON.items():
            self.program("", name, script)
        (folder / "bin" / CHECK).write_bytes(quorate_safe())
        (folder / "bin" / CHECK).chmod(0o755)
        (folder / "changes").touch()
        for node in nodes:
            for each in ("etc", "run", "var/lib", "var/log", "var/cache", "proc"):
                (folder / node / each).mkdir(parents=True)
            for name in ("passwd", "group", "ld.so.cache"):
                shutil.copy(Path("/etc", name), folder / node / "etc")
            self.prints(node, "corosync-cfgtool", outputs.links(node, nodes))
            self.prints(node, "ip", f"2: eth0    inet {outputs.address(node)}/24 scope global\n")
        self.corosync(flags="2Node WaitForAll" if len(nodes) == 2 else "")

    def write(self, node, path, text):
        file = self.folder / node / path.lstrip("/")
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        return file

    def program(self, node, name, script):
        """Give one node a stand-in, or all of them if `node` is ""."""
        self.write(node, f"bin/{name}", f"#!/bin/sh\n{script}\n").chmod(0o755)

    def prints(self, node, name, text):
        self.program(node, name, f"printf %s {shlex.quote(text)}")

    def answers(self, node, name, scripts):
        """Give a node a stand-in with a script for each pattern of arguments. It records others."""
        cases = "".join(f"{shlex.quote(words)}*) {script};;\n" for words, script in scripts.items())
        self.program(node, name, f'case "$*" in\n{cases}*) {RECORD};;\nesac')

    def corosync(self, settings=(), votes=(), **more):
        of = dict.fromkeys(self.nodes, 1) | dict(votes)
        self.prints("", "corosync-quorumtool", outputs.votes(of, **more))
        self.prints("", "corosync-cmapctl", outputs.cmap(dict(settings)))

    def drbd(self, form=outputs.drbd_8, roles=(), **more):
        """Bring the DRBD resource `web` up. Each node has it in files that a test may change."""
        roles = dict(roles) or {"alpha": "Primary", "bravo": "Secondary"}
        for node in roles:
            states, settings = form(node, roles, **more)
            self.write(node, "proc/drbd", "")
            self.write(node, "states", states)
            self.write(node, "settings", settings)
        shown = {"events2 --now": "cat ~/states", "show all": "cat ~/settings"}
        self.answers("", "drbdsetup", shown | {"get-gi": 'cat "$HOME/uuids $*"'})

    def change(self, node, file, old, new):
        path = self.folder / node / file
        assert old in path.read_text()
        path.write_text(path.read_text().replace(old, new))

    def start(self, resources=None, constraints="", *, of_nodes=(), fence=FENCE, **options):
        """Let the scheduler start a configuration. `of_nodes` has XML for the CIB's nodes."""
        nodes = "".join(
            f'<node id="{number}" uname="{node}">{dict(of_nodes).get(node, "")}</node>'
            for number, node in enumerate(self.nodes, 1)
        )
        if resources is None:
            resources, constraints = primitive("web"), constraints + location("web", "alpha", 50)
        (self.folder / "cib.xml").write_text(
            '<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.7" epoch="1" num_updates="0" '
            'admin_epoch="0" have-quorum="1" dc-uuid="2"><configuration>'
            f"<crm_config>{pairs('cluster_property_set', 'options', **options)}</crm_config>"
            f"<nodes>{nodes}</nodes><resources>{resources}{fence}</resources>"
            f"<constraints>{constraints}</constraints></configuration><status/></cib>"
        )
        self.ask("act " + " ".join(f"--node-up {node}" for node in self.nodes))
        return self

    def words(self, node, *command):
        return [self.folder / "bin/on", node, *command]

    def run(self, command, node="alpha", stdin=""):
        words = self.words(node, "sh", "-c", command)
        return subprocess.run(
            words, input=stdin, env=self.environment, capture_output=True, text=True, check=False
        )

    def ask(self, command, node="", stdin=""):
        done = self.run(command, node or "alpha", stdin)
        if done.returncode:
            raise Unanswered(done.stderr.strip())
        return done.stdout

    def forecast(self, step):
        return forecast(self.ask, *step.split())

    def harms(self, step):
        return [f"{harm.kind}: {harm.text}" for harm in self.forecast(step).harms]

    @property
    def changes(self):
        """The commands so far that would have changed a node."""
        return (self.folder / "changes").read_text().splitlines()
