"""A finding of `check` as the cause of an incident."""

from quorate.incident.evidence import Evidence
from quorate.incident.inputs import Inputs
from quorate.incident.mistakes import mistake
from quorate.site.read.files import find

from suites.checks.selftest.site.example import edited


def test_the_fix_is_a_command_to_paste_and_no_option_is_taken_for_a_password(tmp_path):
    edit = "crm.txt | pcmk_host_list=east | password=opensesame pcmk_host_list=east.example.org"
    inputs = Inputs(find(edited(tmp_path, edit)), {})
    found = mistake(Evidence([], inputs), inputs.present, "fence-device-missing")
    assert "`crm_resource -r fence-east -p pcmk_host_list -v east`" in found.fix
    assert inputs.hide_known("-p opensesame -p other") == "-p **** -p other"
