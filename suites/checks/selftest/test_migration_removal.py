"""The manual's "Remove from Pacemaker", on a CIB in a file."""

import os
import subprocess

from lxml import etree
from quorate.fixtures.migration import manual

VM = '<primitive id="{}" class="ocf" provider="heartbeat" type="VirtualDomain"/>'
CIB = f"""<cib validate-with="pacemaker-3.0" epoch="1" num_updates="0" admin_epoch="0">
<configuration><crm_config/><nodes/>
<resources><group id="g">{VM.format("web")}</group>{VM.format("a")}{VM.format("b")}</resources>
<constraints>
  <rsc_order id="first" first="web" then="a"/>
  <rsc_order id="other" first="a" then="b"/>
  <rsc_colocation id="with" rsc="a" with-rsc="web" score="-10"/>
  <rsc_location id="of-group" rsc="g" node="n" score="1"/>
  <rsc_order id="pair">
    <resource_set id="p1"><resource_ref id="a"/></resource_set>
    <resource_set id="p2"><resource_ref id="web"/></resource_set>
  </rsc_order>
  <rsc_colocation id="three" score="1"><resource_set id="set">
    <resource_ref id="a"/><resource_ref id="web"/><resource_ref id="b"/>
  </resource_set></rsc_colocation>
</constraints>
<tags><tag id="vms"><obj_ref id="web"/><obj_ref id="a"/></tag></tags>
</configuration><status/></cib>"""


def test_all_that_names_the_vm_goes_and_the_rest_stays(tmp_path):
    cib = tmp_path / "cib.xml"
    cib.write_text(CIB)
    path = f"{manual.SCRIPT.parent}:{os.environ['PATH']}:/usr/sbin"
    command = ["bash", "-ec", manual.steps()["Remove from Pacemaker"]]

    subprocess.run(command, env={"PATH": path, "CIB_file": cib, "VM": "web"}, check=True)

    assert " ".join(etree.parse(cib).xpath("//@id")) == "a b other three set a b vms a"
