"""Calls of Pacemaker's own tools in a script. The real tools, on a file, are the oracle."""

import os
import re
import shlex
import subprocess

import pytest
from quorate.site.check.check import secrets_of
from quorate.site.read.pacemaker_tools import calls, options
from quorate.site.rules.catalogue import RULES

from suites.checks.selftest.site.read.reading import meaning, site_of, values

pytestmark = pytest.mark.programs
CIB = """<cib validate-with="pacemaker-3.7" crm_feature_set="3.10.0" epoch="1" num_updates="0"
admin_epoch="0"><configuration><crm_config><cluster_property_set id="cib-bootstrap-options">
<nvpair id="fencing" name="stonith-enabled" value="true"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="east"><instance_attributes id="nodes-1">
<nvpair id="rest" name="standby" value="on"/></instance_attributes></node>
<node id="2" uname="west"/></nodes><resources>
<primitive id="spare" class="ocf" provider="heartbeat" type="Dummy"/>
<group id="g"><primitive id="ip" class="ocf" provider="heartbeat" type="Dummy">
<meta_attributes id="ip-m"><nvpair id="ip-p" name="priority" value="1"/></meta_attributes>
</primitive><primitive id="vm" class="ocf" provider="heartbeat" type="Dummy">
<instance_attributes id="vm-i"><nvpair id="vm-f" name="fake" value="a"/></instance_attributes>
<operations><op id="vm-stop" name="stop" interval="0" timeout="30"/></operations>
</primitive></group>
<clone id="disks"><meta_attributes id="d-m"><nvpair id="d-p" name="promotable" value="true"/>
</meta_attributes><primitive id="disk" class="ocf" provider="pacemaker" type="Stateful">
<meta_attributes id="k-m"><nvpair id="k-p" name="priority" value="2"/></meta_attributes>
</primitive></clone></resources><constraints>
<rsc_location id="home" rsc="g" node="east" score="5"/>
<rsc_location id="cli-prefer-g" rsc="g" node="west" score="INFINITY" role="Started"/>
<rsc_location id="cli-ban-disk-on-east" rsc="disks" node="east" score="-INFINITY"/>
</constraints></configuration><status/></cib>"""
ORDER = '<rsc_order id="o" first="disks" then="g"/>'
CHANGES = f"""
crm_attribute -n stonith-enabled -v false
crm_attribute --type crm_config --attr-name stonith-enabled --attr-value false
LANG=C /usr/sbin/crm_attribute --name=batch-limit --update=7 -q
crm_attribute -nbatch-limit -v7
out=$(crm_attribute -n batch-limit -v 7)
crm_attribute --delete --attr-name stonith-enabled
crm_attribute -i fencing -n stonith-enabled -v false
crm_attribute -s more -n batch-limit -v 7
crm_attribute -N east -t rsc_defaults -n resource-stickiness -v 200
crm_attribute -N east -t op_defaults -n timeout -v 77
crm_attribute --node west --utilization -n hv_memory -v 4096
crm_attribute -U west -l forever -n rack -v 2
crm_attribute -N east -n standby -D
crm_standby --node west -v on
crm_standby -U east --attr-value off
crm_standby -N east -D -l forever
crm_resource -r vm -p fake -v 'b c'
crm_resource --resource=vm --set-parameter=state --parameter-value=/run/x
crm_resource -r vm -d fake
crm_resource -r vm --meta -p resource-stickiness -v 200
crm_resource -r vm -z -p cpu -v 2
crm_resource -r g -m -p priority -v 9
crm_resource -r g -m -p priority -v 9 --force
crm_resource -r g -m -d priority
crm_resource -r disks -m -p priority -v 9
crm_resource -r disks -m -p notify -v true
crm_resource -r disk -m -p promotable -v false
crm_resource -r disk -m -d promotable
crm_resource -r g --move --node east
crm_resource -r g -B -H west
crm_resource -r disks --ban -N west --master
crm_resource -r g --clear
crm_resource -r disk -U -N east
crm_resource -r g -U -N east --force
crm_resource -r spare -D -t primitive
cibadmin --delete -X '<rsc_location id="home"/>'
cibadmin -D --xml-text '<nvpair id="vm-f"/>'
cibadmin --delete-all --force --xpath "//nvpair[@name='priority']"
cibadmin -C -o constraints -X '{ORDER}'
cibadmin --create --scope constraints --xml-text '<constraints>{ORDER}</constraints>'
cibadmin -C -o constraints -p <<EOF\\n{ORDER}\\nEOF
cibadmin -M -c -o constraints -X '{ORDER}'
cibadmin --modify -X '<op id="vm-stop" timeout="300"/>'
cibadmin -M -X '<clone id="disks"><meta_attributes id="d-m"><nvpair id="n" name="notify" \
value="true"/></meta_attributes></clone>'
cibadmin --replace --scope constraints -X '<constraints>{ORDER}</constraints>'
cibadmin -R -X '<rsc_location id="home" rsc="g" node="west" score="9"/>'
"""
NO_CHANGES = """
crm_attribute -n stonith-enabled
crm_attribute --get-value --attr-name stonith-enabled -d true
crm_standby -G -N east
crm_resource -r vm -g fake
crm_resource -r disks --clear
crm_resource -r g --clear -N east
cibadmin -Q -o nodes
cibadmin -D -X '<rsc_location id="home" node="west"/>'
"""


def all_of(site):
    nodes = {n: (values(o.attributes), values(o.utilization)) for n, o in site.cib.nodes.items()}
    return meaning(site), nodes, [values(one.utilization) for one in site.resources]


@pytest.mark.parametrize("line", f"{CHANGES.strip()}{NO_CHANGES}".splitlines())
def test_a_call_does_to_the_model_what_it_does_to_a_cib(tmp_path, line):
    file, script = tmp_path / "cib.xml", line.replace("\\n", "\n") + "\n"
    file.write_text(CIB)
    subprocess.run(["sh", "-ec", script], env={**os.environ, "CIB_file": str(file)}, check=True)
    real, before = site_of(tmp_path / "real", file.read_text()), site_of(tmp_path / "old", CIB)
    read = site_of(tmp_path / "read", CIB, **{"change.sh": f"#!/bin/sh\n{script}"})
    assert all_of(read) == all_of(real)
    assert (all_of(real) != all_of(before)) == (line in CHANGES.splitlines())
    assert read.read.unfollowed == []


@pytest.mark.parametrize(
    ("line", "said"),
    [
        ("crm_attribute -n batch-limit --to 7", "option that is unknown"),
        ("crm_attribute -n batch-limit -v $N", "does not give"),
        ("crm_attribute $ARGUMENTS", "does not give"),
        ("crm_attribute -N north -n rack -v 2", "does not have"),
        ("crm_attribute -N east -l reboot -P 'fail.*' -D", "not read"),
        ("crm_standby -v on", "name it with --node"),
        ("crm_resource -r mail -p password -v hunter2", "needs mail"),
        ("crm_resource -r vm -p password -v my hunter2", "belongs to no option"),
        ("crm_resource -r disks -p promotable -v false", "add --meta"),
        ("crm_resource -r g --move", "where the resource runs"),
        ("crm_resource -r g -m -p target-role -v Stopped --recursive", "not read"),
        ("cibadmin --replace -x new.xml", "not read"),
        ("cibadmin --erase --force", "not read"),
        ('cibadmin -M -X \'<op id="nothing" timeout="1"/>\'', "needs nothing"),
        ("CIB_file=try.xml crm_attribute -n batch-limit -v 7", "only a copy"),
        ("on east crm_attribute --attr-name batch-limit --attr-value 7", "not read"),
        ("crm_shadow --commit work", "not read"),
        ("stonith_admin --register-level east --index 1 --device x", "not read"),
        ("attrd_updater -n standby -U on", "not read"),
        ("crm_ticket -t a --revoke --force", "not read"),
        ('cibadmin -C -o constraints -X \'<rsc_order id="z" frist="g"/>\'', "write first"),
    ],
)
def test_a_call_that_cannot_be_followed_is_named(tmp_path, line, said):
    site = site_of(tmp_path, CIB, **{"change.sh": f"#!/bin/sh\npcs resource enable g\n{line}\n"})
    [(place, text)] = site.unread
    assert (place.line, said in text, "hunter2" in text) == (3, True, False)


@pytest.mark.parametrize(
    "text",
    [
        "crm_attribute -n batch-limit -v 7\n",
        "crm_attribute -n batch-limit \\\n    -v 7\n",
        "I typed this:\n[root@east ~]# sudo crm_attribute -n batch-limit -v 7\n",
        "#!/bin/sh\nssh east 'crm_attribute -n batch-limit -v 7'\ncrm_resource --cleanup\n",
        "#!/bin/sh\nT=crm_attribute\n$T -n batch-limit -v 7\ncrm_resource -r vm -p pw -v $P\n",
    ],
)
def test_a_file_with_no_other_command_is_a_script(tmp_path, text):
    site = site_of(tmp_path, CIB, text)
    assert (site.unread, site.options["batch-limit"].text) == ([], "7")


def test_what_only_disturbs_the_running_cluster_is_named(tmp_path):
    site = site_of(tmp_path, CIB, "crm_resource -r g -U\ncrm_resource -r vm --restart\n")
    assert (site.unread, [place.line for place, _ in site.read.unfollowed]) == ([], [2])
    assert any("`crm_resource --restart`" in line for line in site.unchecked)


def test_the_value_of_a_password_is_secret_and_no_name_of_a_parameter(tmp_path):
    lines = "crm_resource -r vm -p password -v hunter2\ncrm_resource -r vm -v 1 -p snmp_version\n"
    hide = secrets_of(site_of(tmp_path, CIB, lines)).hide
    assert hide("hunter2 and snmp_version") == "**** and snmp_version"


def test_each_call_that_a_rule_prints_is_known():
    advice = " ".join(rule.instead for rule in RULES.values())
    printed = re.findall(rf"`((?:{'|'.join(options.SPELLINGS)}) [^`]*)`", advice)
    for tool, *words in map(shlex.split, printed):
        given = options.parse(tool, words)
        if not (calls.is_harmless(given) or calls.ACTS.fullmatch(given["command"])):
            assert calls.change_of(f"{tool} --{given['command']}", given)
    assert printed
