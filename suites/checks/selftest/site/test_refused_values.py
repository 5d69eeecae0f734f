"""What Corosync, DRBD or Pacemaker refuses is an error. The real programs only test a file."""

import os
import subprocess
from pathlib import Path

import pytest
from lxml import etree
from quorate.site import tools
from quorate.site.read.cib_schema import ATTRIBUTES
from quorate.site.rules.catalogue import RULES

from suites.checks.selftest.site.read.reading import site_of

pytestmark = pytest.mark.programs
COROSYNC = """totem {\nversion: 2\ntransport: knet\n#totem\ninterface {\nlinknumber: 0\n#interface
}\n}\nlogging {\nto_stderr: yes\n#logging\n}\nsystem {\n#system\n}\nnodelist {\nnode {\nname: east
ring0_addr: 127.0.0.1\nnodeid: 1\n#node\n}\n}\nquorum {\nprovider: corosync_votequorum\n#quorum\n}
"""
OF_COROSYNC = """totem token 100 200; totem token 99999999999 0; totem token_warning 120 75
totem token_retransmit 10 300; totem merge 10 200; totem downcheck 10 900; totem join 5000 60
totem consensus 40 4000; totem token_retransmits_before_loss_const 200 10; totem knet_mtu big 1400
totem knet_compression_model zip zlib; totem max_network_delay long 50; interface ttl 5 1
interface knet_link_priority 300 200; interface mcastport 70000 5405; logging to_syslog true on
logging debug yes trace; logging timestamp yes hires; logging fileline yes off; node nodeid 70000 7
logging syslog_facility cluster local4; logging syslog_priority warn warning; quorum two_node 300 1
system sched_rr on no; system qb_ipc_type fast shm; system move_to_root_cgroup true auto"""
DRBD = """resource r { device /dev/drbd0; disk /dev/g/r; meta-disk internal; OPTION
on east { address 192.0.2.1:7788; } on west { address 192.0.2.2:7788; } }"""
OF_DRBD = """net protocol D B; disk on-io-error dettach detach; net fencing stonith resource-only
net after-sb-0pri discard disconnect; net after-sb-2pri consensus disconnect
net rr-conflict no disconnect; startup wfc-timeout long 30; disk c-min-rate 30MB 30M"""
CIB = """<cib validate-with="pacemaker-3.7" crm_feature_set="3.10.0" epoch="1" num_updates="0"
admin_epoch="0"><configuration><crm_config><cluster_property_set id="o">
<nvpair id="o1" name="stonith-enabled" value="false"/>
<nvpair id="o2" name="stonith-timeout" value="90"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="east"/></nodes><resources><primitive id="b" class="lsb" type="b"/>
<primitive id="a" class="ocf" provider="heartbeat" type="Dummy"><operations>
<op id="p" name="monitor" interval="10" enabled="true"/></operations></primitive></resources>
<constraints><rsc_order id="r" first="a" then="b" kind="Optional" first-action="start"/>
<rsc_colocation id="c" rsc="b" with-rsc="a" score="INFINITY"/><rsc_location id="l" rsc="a">
<rule id="u" score="7" boolean-op="or"><expression id="e" attribute="x" operation="defined"/></rule>
</rsc_location></constraints></configuration><status/></cib>"""
OF_CIB = """"7" "seven"; "INFINITY" "inf"; "Optional" "optional"; "start" "strat"; "or" "xor"
"defined" "set"; "lsb" "lbs"; provider= description=; "true" "nope"; "90" "long"; "7" "-7"
"c" "r"; "p" "a"; "o2" "o1"; "u" "1u"; "e" "e:1"; kind= knid=; enabled= disabled=; uname= name=
<rsc_order <rsc_ordre; <nodes> <nodes><host/>; <nodes> <nodes><op/>"""


def rows(table):
    return [row.split() for row in table.replace("\n", ";").split(";")]


def both(table):
    return [(*row[:2], value, value == row[2]) for row in rows(table) for value in row[2:]]


def refuses(program, *words, **variables):
    env = os.environ | variables
    done = subprocess.run([tools.find(program), *words], env=env, capture_output=True, check=False)
    return bool(done.returncode)


@pytest.mark.parametrize(("section", "key", "value", "is_wrong"), both(OF_COROSYNC))
def test_corosync(tmp_path, section, key, value, is_wrong):
    text = COROSYNC.replace(f"#{section}\n", f"{key}: {value}\n")
    site = site_of(tmp_path, **{"corosync.conf": text})
    assert refuses("corosync", "-t", "-c", tmp_path / "corosync.conf") == is_wrong
    assert bool(RULES["corosync-syntax-error"].hits(site)) == is_wrong


@pytest.mark.parametrize(("section", "key", "value", "is_wrong"), both(OF_DRBD))
def test_drbd(tmp_path, section, key, value, is_wrong):
    text = "global { usage-count no; disable-ip-verification; }\n" + DRBD
    site = site_of(tmp_path, **{"r.res": text.replace("OPTION", f"{section} {{ {key} {value}; }}")})
    node = {"__DRBD_NODE__": "east", "DRBD_DRIVER_VERSION_OVERRIDE": "9.0.0"}
    assert refuses("drbdadm", "-c", tmp_path / "r.res", "dump", **node) == is_wrong
    assert bool(RULES["drbd-syntax-error"].hits(site)) == is_wrong


@pytest.mark.parametrize(("old", "new"), rows(OF_CIB))
def test_pacemaker(tmp_path, old, new):
    site = site_of(tmp_path, **{"cib.xml": CIB.replace(old, new)})
    hits = [RULES[name].hits(site) for name in ("pacemaker-refuses-value", "crm-verify-error")]
    assert any(hits) == refuses("crm_verify", "-x", tmp_path / "cib.xml") == (new != '"-7"')


@pytest.mark.parametrize(
    ("address", "is_wrong"), [("2.300", True), ("2.1/24", True), ("2.9", False)]
)
def test_an_address_that_is_none(tmp_path, address, is_wrong):
    drbd = DRBD.replace("OPTION", "").replace("2.1:", f"{address}:")
    site = site_of(tmp_path, drbd, COROSYNC.replace("127.0.0.1", f"192.0.{address}"))
    for name in ("corosync-syntax-error", "drbd-syntax-error"):
        assert bool(RULES[name].hits(site)) == is_wrong


def test_each_attribute_of_the_installed_schemas_is_known():
    names = {"": "http://relaxng.org/ns/structure/1.0"}
    schemas = [*Path("/usr/share/pacemaker").glob("*-[0-9]*.rng")]
    assert schemas
    for element in (e for file in schemas for e in etree.parse(file).iterfind(".//element", names)):
        for one in element.iterfind(".//attribute[@name]", names):
            if next(one.iterancestors("{*}element")) is element:
                name = one.get("name").strip()
                assert name in ATTRIBUTES.get(element.get("name"), [name])


@pytest.mark.parametrize("schema", ["none", "pacemaker-9.0"])
def test_a_cib_without_a_known_schema_may_have_any_attribute(tmp_path, schema):
    text = CIB.replace("pacemaker-3.7", schema).replace("kind=", "new=")
    assert not RULES["pacemaker-refuses-value"].hits(site_of(tmp_path, **{"cib.xml": text}))
