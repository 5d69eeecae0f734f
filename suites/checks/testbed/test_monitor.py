"""`quorate monitor` on a cluster that pcs has set up, with Debian's Prometheus and systemd."""

import json
import os
import re
import shlex
import subprocess
import sys
import sysconfig
from contextlib import ExitStack
from datetime import timedelta

import psutil
import pytest
from quorate.command import run
from quorate.paths import CHECKOUT
from quorate.waiting import wait_for

from suites.checks.testbed import clusters
from suites.checks.testbed.bed import Bed
from suites.checks.testbed.rack import BMC_PASSWORD

pytestmark = pytest.mark.slow
HOSTS = ("pcmk-1", "pcmk-2", "pcmk-3")
ON_ALL = 'for node in pcmk-1 pcmk-2 pcmk-3; do ssh $node "{}"; done'
NO_INDEX = "pip needs its index of packages"
PATIENCE = timedelta(minutes=10)
SCRAPES = """
global: {scrape_interval: 2s, evaluation_interval: 2s}
rule_files: [quorate.rules.yml]
scrape_configs: [{job_name: node, static_configs: [{targets: ["127.0.0.1:9100"]}]}]
"""
CHANGED = r"""find / -xdev -type f -newer /run/before ! -path '/var/log/*' \
    ! -path '/var/lib/wtmpdb/*' ! -path '/var/lib/lastlog/*'
find /tmp -type f -newer /run/before"""
"""The files that have changed on a node, but for its records of logins."""
DECAYS = {
    "corosync-not-reloaded": ON_ALL.format(
        r"sed -i 's/^totem {/&\n    token: 9000/' /etc/corosync/corosync.conf"
    ),
    "move-not-cleared": "ssh pcmk-1 crm_resource --ban -r web --node pcmk-2.example.test",
    "unit-not-enabled": "ssh pcmk-1 systemctl enable pacemaker",
    "service-competes": """pcs resource create cache systemd:apache-htcacheclean --disabled
        ssh pcmk-2 systemctl enable apache-htcacheclean""",
    "program-missing-on-node": "ssh pcmk-3 systemctl mask apache-htcacheclean",
    "last-fencing-failed": """pcs stonith disable ipmi-3 --force
        ! ssh pcmk-1 stonith_admin --reboot pcmk-3.example.test --timeout 10
        pcs stonith enable ipmi-3""",
    "daemon-stopped": "ssh pcmk-3 systemctl stop pacemaker",
}
"""Each leaves the cluster to the next one as its remedy has left it."""


@pytest.fixture(scope="module")
def bed(tmp_path_factory):
    """One cluster of three nodes for all tests. Each leaves it sound."""
    rack = clusters.rack_named(f"monitor-{os.getpid()}")
    try:
        clusters.start(rack, "three")
        yield Bed(rack, tmp_path_factory.mktemp("monitor"))
    finally:
        rack.remove()


def monitor(bed, *words):
    """Return the status and the output of a call."""
    command = bed.quorate("monitor", *HOSTS, "--verbose", "--timeout=300", *words)
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    print(done.stdout, done.stderr)
    assert BMC_PASSWORD not in done.stdout + done.stderr
    return done.returncode, done.stdout


def paste(bed, remedy):
    """Type the commands of a remedy on the node that it names, or else on the first."""
    named = re.search(r"On (pcmk-\d)", remedy)
    commands = re.findall("`([^`]+)`", remedy)
    assert commands
    for command in commands:
        bed.rack.sh('ssh "$1" "$2"', named[1] if named else HOSTS[0], command)
    bed.vary()


def test_a_sound_cluster_is_ok_and_keeps_no_trace(bed):
    """The call says OK, and changes no file of a node."""
    bed.rack.sh("ssh pcmk-2 touch /run/before")
    assert monitor(bed)[0] == 0
    assert bed.rack.sh('ssh pcmk-2 "$1"', CHANGED) == ""


@pytest.fixture
def prometheus(bed):
    """Debian's Prometheus and node exporter, unpacked and not installed, on the rack's loopback."""
    programs, folder = clusters.FOLDER / "prometheus", bed.folder
    if not (programs / "usr/bin/prometheus-node-exporter").exists():
        programs.mkdir(exist_ok=True)
        unpack = 'apt-get download "$@" && for name; do dpkg -x "$name"_*.deb .; done'
        names = "prometheus", "prometheus-node-exporter"
        run(["env", "-C", programs, "sh", "-c", unpack, "sh", *names], hint="type `apt-get update`")
    monitor(bed, f"--setup={folder}", f"--textfile={folder}/bed.prom")
    rules = folder / "quorate.rules.yml"
    rules.write_text(re.sub(r"for: \d+m", "for: 4s", rules.read_text()))
    (folder / "prometheus.yml").write_text(SCRAPES)
    servers = (
        (
            f"prometheus --web.listen-address=127.0.0.1:9090 --config.file={folder}/prometheus.yml "
            f"--storage.tsdb.path={folder}/data"
        ),
        (
            "prometheus-node-exporter --web.listen-address=127.0.0.1:9100 --collector.textfile "
            f"--collector.disable-defaults --collector.textfile.directory={folder}"
        ),
    )
    with ExitStack() as running:
        for server in servers:
            process = subprocess.Popen(bed.rack.inside(*f"{programs}/usr/bin/{server}".split()))
            running.callback(_stop, process)
        yield


def _stop(process):
    for child in psutil.Process(process.pid).children():  # nsenter passes no signal on
        child.terminate()
    process.wait()


def alerts(bed):
    """Return the alerts of Prometheus that fire, by their names and rules; None before it runs."""
    fetch = "import sys, urllib.request as r; print(r.urlopen(sys.argv[1]).read().decode())"
    url = "http://127.0.0.1:9090/api/v1/alerts"
    command = bed.rack.inside("env", "no_proxy=*", sys.executable, "-Ic", fetch, url)
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode:
        return None
    firing = (one for one in json.loads(done.stdout)["data"]["alerts"] if one["state"] == "firing")
    return {(a["labels"]["alertname"], a["labels"].get("rule")): a["annotations"] for a in firing}


@pytest.mark.usefixtures("prometheus")
def test_an_alert_fires_and_its_remedy_ends_it(bed):
    """A mistake is made, the alert fires, its remedy is typed, and the alert ends."""
    [line] = re.findall("ExecStart=(.*)", (bed.folder / "quorate-bed.service").read_text())

    def until(sentence, met, *, timer=True):
        if timer:
            subprocess.run(bed.rack.inside(*shlex.split(line)), check=True)
        every = timedelta(seconds=3)
        return wait_for(sentence, lambda: alerts(bed), met, within=PATIENCE, every=every)

    never_ran, votes = (
        ("QuorateDoesNotRun", None),
        ("ClusterWouldNotFailOver", "votes-not-of-nodes"),
    )
    until("the missing metrics give an alert", lambda now: never_ran in (now or ()), timer=False)
    until("no alert fires", lambda now: now == {})
    bed.vary("ssh pcmk-1 corosync-quorumtool -e 4")
    firing = until("the alert fires", lambda now: votes in (now or ()))
    print(firing)
    assert "it expects 4 votes, and there are 3" in firing[votes]["summary"]
    assert ("ClusterWouldNotFailOver", "service-stays-down") in firing
    paste(bed, firing[votes]["remedy"])
    until("all alerts have ended", lambda now: now == {})


@pytest.mark.parametrize(("rule", "decay"), DECAYS.items(), ids=DECAYS)
def test_the_printed_remedy_ends_a_decay(bed, rule, decay):
    """Each decay gives its alert, and the commands of that alert make the cluster OK again."""
    bed.vary(decay)
    status, output = monitor(bed)
    remedies = re.findall(rf"(?m)^[A-Z]+ \[{rule} .*\n  (.*)", output)
    assert status in (1, 2)
    assert remedies
    for remedy in remedies:
        paste(bed, remedy)
    wait_for("it is OK", lambda: monitor(bed)[0], lambda status: not status, within=PATIENCE)


def test_a_node_that_does_not_answer_is_critical(bed):
    """Each node that refuses the login has an alert."""
    status, output = monitor(bed, "--ssh=ssh -o BatchMode=yes -o User=nobody")
    assert (status, output.count("CRITICAL [node-silent pcmk-")) == (2, 3)


def test_the_timer_runs_on_a_node_itself(bed):
    """The node gets this Python, and the light installation in it."""
    libraries = bed.folder / "libraries"
    install = [sys.executable, "-m", "pip", "install", "--no-compile", f"--target={libraries}"]
    run([*install, CHECKOUT / "light"], hint=NO_INDEX)
    site = sysconfig.get_path("purelib", vars={"base": "/opt/python"})
    metrics = bed.rack.sh(
        f"""ssh pcmk-2 mkdir -p {site}
tar c --exclude=__pycache__ --exclude=site-packages -C {shlex.quote(sys.base_prefix)} . |
    ssh pcmk-2 tar -xC /opt/python
tar c -C {shlex.quote(str(libraries))} . | ssh pcmk-2 tar -xC {site}
ssh pcmk-2 'cat >/root/accepted-risks.yml' <{shlex.quote(f"{bed.folder}/accepted-risks.yml")}
ssh pcmk-2 'set -e
    /opt/python/bin/python3 -m quorate.cli monitor --setup=/root/made --timeout=300 \\
        --ack-file=/root/accepted-risks.yml --textfile=/root/quorate.prom |
        tee /dev/stderr | grep "^  " >/root/typed
    sh -e /root/typed
    timeout 600 sh -c "until [ -e /root/quorate.prom ]; do sleep 2; done"
    cat /root/quorate.prom'"""
    )
    print(metrics)
    assert 'quorate_status{cluster="quorate"} 0\n' in metrics
