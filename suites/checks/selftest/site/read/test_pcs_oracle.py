"""Debian's pcs as the oracle, on files only. PCS_SEEDS=30 tries more clusters."""

import json
import os
import shlex
import subprocess
from random import Random

import pytest
from quorate.site.forecast.forecast import forecasts
from quorate.site.forecast.simulation import present

from suites.checks.selftest.site.read.reading import meaning, site_of

pytestmark = pytest.mark.programs
EMPTY = """<cib validate-with="pacemaker-3.7" crm_feature_set="3.10.0" epoch="1" num_updates="0"
admin_epoch="0"><configuration><crm_config/><nodes><node id="1" uname="east"/>
<node id="2" uname="west"/></nodes><resources/><constraints/></configuration><status/></cib>"""
PCS = """
import json, os, sys
from pcs import app, settings
print(settings.pcs_version, flush=True)
for words in json.load(sys.stdin):
    if not os.fork():
        app.main(["-f", "cib.xml", *words])
        sys.stdout.flush()
        os._exit(0)
    assert not os.wait()[1], words
"""
"""Imports pcs only once, which is most of a command's time."""
RULES = (
    "score=-INFINITY '#uname' eq west",
    "score=50 not_defined rack or rack lt integer 2",
    "score=-20 defined a and defined b or defined c and '#uname' ne east",
    "score=30 defined a or '(' b gte version 1.2 and date gt 2001-01-01 ')'",
    "score=10 date in_range 2001-01-01 to duration years=2",
    "score=10 date-spec years=2001 hours=9-16",
    "score-attribute=rack defined rack",
)


def commands(random):
    pick = random.choice
    node, score = pick(["east", "west"]), pick(["INFINITY", "50", "1000"])
    hosts = pick(["pcmk_host_list='east west'", "'pcmk_host_map=east:1;west:2'"])
    yield f"property set stonith-enabled=true no-quorum-policy={pick(['stop', 'ignore'])}"
    yield f"stonith create power fence_none {hosts} --force"
    yield "resource create disk ocf:linbit:drbd drbd_resource=r0 promotable notify=true"
    yield "resource create files Filesystem device=/dev/drbd0 directory='/a b' fstype=xfs --group g"
    more = pick(["", "--before files", "op stop timeout=3min monitor interval=9", "--disabled"])
    yield f"resource create vm ocf:heartbeat:VirtualDomain config=/vm.xml --group g {more}"
    yield f"resource create ip ocf:heartbeat:IPaddr2 ip=192.0.2.7 {pick(['', 'meta priority=5'])}"
    constraints = [
        f"colocation add g with {pick(['master', 'Promoted'])} disk-clone {score}",
        f"order promote disk-clone then g {pick(['', 'kind=Optional', 'symmetrical=false'])}",
        f"location g {pick(['prefers', 'avoids'])} {node}={score}",
        f"location add near regexp%^i {node} 7 resource-discovery=never",
        f"location ip rule {pick(RULES)}",
        f"location disk-clone rule role=Promoted {pick(RULES)}",
        "order set ip power sequential=false set g action=start setoptions kind=Optional",
        f"colocation set ip g {pick(['', 'setoptions score=-5'])}",
        "ticket add site ip loss-policy=stop",
    ]
    yield from (f"constraint {one}" for one in random.sample(constraints, 6))
    changes = [
        "resource update vm config=/other.xml op monitor interval=44 meta allow-migrate=true",
        "resource update disk-clone clone-max=2",
        "resource meta disk-clone notify=",
        "resource op remove files monitor",
        "resource op add ip monitor interval=5min OCF_CHECK_LEVEL=10",
        f"resource {pick(['disable', 'enable', 'unmanage'])} {pick(['g', 'vm', 'disk-clone'])}",
        f"resource ban g {node}",
        f"constraint location g prefers {node}=3",
        "resource defaults update resource-stickiness=100",
        "resource op defaults update timeout=77",
        f"stonith level add 1 {pick([node, 'regexp%.*st', 'attrib%rack=2'])} power --force",
        "tag create front ip vm",
        "property unset no-quorum-policy",
    ]
    yield from random.sample(changes, 5)
    last = ["clone ip", "group add g ip --after files", "group remove g vm", "delete files"]
    yield f"resource {pick(last)}"


def fates(site):
    found = forecasts(site, present(site))
    return [(one.fencing, sorted((f.resource, f.what) for f in one.fates)) for one in found]


@pytest.mark.parametrize("seed", range(int(os.environ.get("PCS_SEEDS", "2"))))
def test_a_script_its_cib_and_its_text_mean_the_same(tmp_path, seed):
    script = [*commands(Random(seed))]
    (tmp_path / "cib.xml").write_text(EMPTY)
    given = json.dumps([*map(shlex.split, script), ["config"]])
    run = {"cwd": tmp_path, "input": given, "text": True, "stdout": subprocess.PIPE}
    run["env"] = {**os.environ, "TMPDIR": str(tmp_path)}  # pcs leaves files there
    printed = subprocess.run(["/usr/bin/python3", "-c", PCS], check=True, **run).stdout
    version = printed.partition("\n")[0]
    # pcs takes Corosync's nodes from this machine's file.
    printed = printed[printed.index("Pacemaker Nodes:") :]
    typed = "".join(f"pcs {line}\n" for line in ["cluster setup c east west", *script])
    cib = site_of(tmp_path / "cib", (tmp_path / "cib.xml").read_text())
    text = site_of(tmp_path / "text", printed.partition("Quorum:")[0])
    assert meaning(site_of(tmp_path / "script", typed)) == meaning(cib)
    if version.startswith("0.12.0"):  # it prints a set sorted, so its text lacks the order
        for members in cib.cib.find("constraints//resource_set"):
            members[:] = sorted(members, key=lambda one: one.get("id"))
    assert meaning(text) == meaning(cib)
    # The order of the resources breaks ties between nodes, and pcs prints them sorted by kind.
    for one in text.cib.find("resources/*"):
        cib.cib.find("resources")[0].append(cib.cib.by_id[one.get("id")])
    assert fates(text) == fates(cib) != []
