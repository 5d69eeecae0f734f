"""`quorate monitor` foretells each change of decays.txt. A real power cut gives the truth."""

import re
import shlex
import subprocess
import time

import pytest

from suites.checks.testbed.rack import BMC_PASSWORD, HERE

pytestmark = pytest.mark.slow
CASES = re.findall(r"(?m)^([\w-]+) (\S+) .*\n((?:  .*\n)+)", (HERE / "decays.txt").read_text())
CUT = """power off 1 >/dev/null
served() { python3 -ISc 'import sys, urllib.request as r
assert r.build_opener(r.ProxyHandler({})).open(sys.argv[1], timeout=2).read()' "http://$NET.100/"; }
sleep 5
until served 2>/dev/null && ssh -n pcmk-2 "crm_mon -1 | grep -q 'WebSite.*Started pcmk-2'"; do
    [ $SECONDS -lt 75 ] || { echo down; exit; }
    sleep 2
done
echo "up after $SECONDS s"
"""
GUIDES = {
    "dns-and-proxy": (
        "mv /usr/sbin/named /usr/sbin/named.old",
        "dns: pcmk-2 lacks the program /usr/sbin/named",
    ),
    "postgresql": (
        "nft 'table ip a { chain b { type filter hook input priority 0; th dport 5432 drop; }; }'",
        "stops TCP port 5432",
    ),
    "redis": (
        "echo 'maxmemmory 1gb' >>/etc/redis/redis.conf",
        "unknown setting, /etc/redis/redis.conf:",
    ),
    "mail": ("", "does not listen at 10.88.0.100 port 25"),
}
"""A mistake on pcmk-2, and its alert. The last guide has one of its own."""


def monitor(bed, name):
    """Return the output of a call, which also writes bed.prom."""
    words = "monitor", "pcmk-1", "pcmk-2", "--verbose", "--timeout=120", "--textfile=bed.prom"
    began_s = time.monotonic()
    said = subprocess.run(bed.quorate(*words), capture_output=True, text=True, check=True).stdout
    print(f"{name}, in {time.monotonic() - began_s:.1f} s: {said}")
    return said


def command_of(line):
    """Return a line of a case for the shell beside the cluster."""
    is_here = line.startswith("here ")
    return line.removeprefix("here ") if is_here else f"ssh -n pcmk-2 {shlex.quote(line)}"


@pytest.mark.parametrize(("name", "rule", "lines"), CASES, ids=[case[0] for case in CASES])
def test_the_forecast_is_what_a_power_cut_shows(bed, name, rule, lines):
    """An outage has its alert, and no metric that says otherwise. A harmless change has none."""
    bed.vary(*(command_of(line.strip()) for line in lines.splitlines()))
    said = monitor(bed, name)
    is_ok = 'node="pcmk-1"} 1' in (bed.folder / "bed.prom").read_text()

    truth = bed.rack.sh(CUT)

    print(f"truth: {truth}", bed.rack.sh("ssh pcmk-2 crm_mon -1r | tail -n +9"))
    assert BMC_PASSWORD not in said
    assert truth.startswith("up") == is_ok == (rule == "OK")
    assert said.startswith("QUORATE OK") if is_ok else f"[{rule} " in said


@pytest.mark.parametrize("bed", ["servers"], indirect=True)
@pytest.mark.parametrize("guide", GUIDES)
def test_other_servers_give_an_alert_only_after_a_mistake(bed, guide):
    """Units, clones and an address that follows a promoted role."""
    mistake, alert = GUIDES[guide]
    bed.vary((HERE / "guides" / f"{guide}.sh").read_text())
    if mistake:
        assert not re.search("start-would|locked-out|not-seen|not-read", monitor(bed, guide))
        bed.rack.sh(command_of(mistake))
    assert alert in monitor(bed, guide)
