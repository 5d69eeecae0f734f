"""A finding of `check` as the cause of an incident."""

import pytest
from quorate.incident.evidence import Evidence
from quorate.incident.inputs import Inputs
from quorate.incident.mistakes import mistake
from quorate.site.read.files import find

from suites.checks.selftest.incident.logs import STORIES, explained, log
from suites.checks.selftest.site.example import edited


def test_the_fix_is_a_command_to_paste_and_no_option_is_taken_for_a_password(tmp_path):
    edit = "crm.txt | pcmk_host_list=east | password=opensesame pcmk_host_list=east.example.org"
    inputs = Inputs(find(edited(tmp_path, edit)), {})
    found = mistake(Evidence([], inputs), inputs.present, "fence-device-missing")
    assert "`crm resource param fence-east set pcmk_host_list east`" in found.fix
    assert inputs.hide_known("-p opensesame -p other") == "-p **** -p other"


CIB = """<cib validate-with="pacemaker-3.9"><configuration><crm_config/>
<nodes><node id="1" uname="east"/><node id="2" uname="west"/></nodes>
<resources>{}</resources><constraints/></configuration></cib>"""
DEVICE = """<primitive id="fence-{own}" class="stonith" type="fence_virt">
<instance_attributes id="{own}"><nvpair id="{own}-1" name="pcmk_host_list" value="{own}"/>
<nvpair id="{own}-2" name="pcmk_host_map" value="MAP"/></instance_attributes></primitive>"""
MAPS = {"as written": "{own}:{other}", "as in a twin": "{own}:{other};{other}:{own}"}
PAIRS = [("east", "west"), ("west", "east")]


@pytest.mark.parametrize("form", MAPS)
@pytest.mark.parametrize(("lost", "hit"), PAIRS)
def test_of_two_swapped_devices_that_of_the_lost_node_is_the_cause(tmp_path, form, lost, hit):
    device = DEVICE.replace("MAP", MAPS[form])
    devices = "".join(device.format(own=own, other=other) for own, other in PAIRS)
    (tmp_path / "cib.xml").write_text(CIB.format(devices))
    story = STORIES["swapped addresses"].replace(" b ", f" {hit} ").replace(" a", f" {lost}")
    (tmp_path / "messages").write_text(log(story))
    assert f"(fence-{lost} fences {hit} instead of {lost})" in "\n".join(explained(tmp_path))
