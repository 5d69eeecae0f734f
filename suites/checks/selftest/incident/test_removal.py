"""The command that removes a setting does so, as it is pasted, and removes nothing else."""

import os
import subprocess

import pytest
from lxml import etree
from quorate.incident.pacemaker.settings import settings_as_cause
from quorate.site.twin.reading import read_back

HERE = os.uname().nodename
"""crm_attribute looks for the node on which it runs."""
CIB = """<cib validate-with="pacemaker-3.0" epoch="1" num_updates="0" admin_epoch="0">
<configuration><crm_config><cluster_property_set id="a">
<nvpair id="option" name="shutdown-lock" value="true"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="east"><instance_attributes id="b">
<nvpair id="node" name="standby" value="on"/></instance_attributes></node></nodes>
<resources><group id="all"><meta_attributes id="c">
<nvpair id="group" name="is-managed" value="false"/></meta_attributes>
<primitive id="mail" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="d">
<nvpair id="primitive" name="target-role" value="Stopped"/></meta_attributes></primitive>
</group></resources><constraints/><rsc_defaults><meta_attributes id="e">
<nvpair id="default" name="target-role" value="Stopped"/></meta_attributes></rsc_defaults>
</configuration><status><node_state id="1" uname="east"><transient_attributes id="1">
<instance_attributes id="f"><nvpair id="transient" name="standby" value="on"/>
</instance_attributes></transient_attributes></node_state></status></cib>""".replace("east", HERE)
PAIRS = etree.fromstring(CIB).xpath("//nvpair/@id")


@pytest.mark.parametrize("pair", PAIRS)
def test_the_pasted_command_removes_the_setting(tmp_path, pair):
    site = read_back({"cib.xml": CIB})
    fix = settings_as_cause(
        site, site.cib.root.findall(f".//nvpair[@id='{pair}']"), "forbids it"
    ).fix
    (file := tmp_path / "cib.xml").write_text(CIB)
    env = os.environ | {"CIB_file": str(file)}
    subprocess.run(["sh", "-c", fix.split("`")[1]], env=env, check=True)
    assert {*PAIRS} - {*etree.parse(file).xpath("//nvpair/@id")} == {pair}
