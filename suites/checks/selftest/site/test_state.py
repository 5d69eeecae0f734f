"""The present state of a cluster is told, and the forecast starts from it."""

import pytest
from quorate.report.inventory_words import overview
from quorate.site.drbd import replica_states
from quorate.site.fencing import levels as fencing
from quorate.site.forecast import forecast
from quorate.site.read.drbd_status import views
from quorate.site.read.files import find
from quorate.site.rules.catalogue import RULES
from quorate.site.site import Site

from suites.checks.selftest.site.example import CHECKOUT, checked, edited

FORMS = {
    "8.4": "root@east:~# drbdadm status\nmail role:Primary\n  disk:UpToDate\n"
    "  peer role:Secondary\n    replication:Established peer-disk:{}",
    "9, two volumes": "mail node-id:0 role:Primary suspended:no\n  volume:0 disk:UpToDate\n"
    "  west node-id:1 connection:Connected role:Secondary\n    volume:0 peer-disk:{}\n"
    "    volume:1 peer-disk:UpToDate\n  judge role:Secondary\n"
    "    peer-disk:Diskless peer-client:yes",
    "proc": "[root@west ~]# cat /proc/drbd\n 0: cs:Connected ro:Secondary/Primary ds:{}/UpToDate C",
    "overview": "on east:\n 0:mail/0  Connected Primary/Secondary UpToDate/{}",
    "events2": "west:~ # drbdsetup events2 --now\nexists resource name:mail role:Secondary\n"
    "exists device name:mail volume:0 minor:0 disk:{}\nexists -",
}


def site_of(folder, *edits):
    return Site(find(edited(folder, *edits)))


def degraded(site):
    return [(copy.node, copy.state) for copy in replica_states.degraded(site).get("mail", ())]


def mail_without(site):
    cuts = forecast.power_cuts(site)
    return {cut.nodes[0]: f.what for cut in cuts for f in cut.fates if f.resource == "mail"}


@pytest.mark.parametrize("text", FORMS.values(), ids=FORMS)
def test_each_form_of_drbds_state_names_the_node_and_the_last_one_counts(tmp_path, text):
    bad, good = (f"state | | {text.format(disk)}" for disk in ("Inconsistent", "UpToDate"))
    assert degraded(site_of(tmp_path, bad)) == [("west", "is Inconsistent")]
    assert degraded(site_of(tmp_path, bad, good)) == []


@pytest.mark.parametrize("name", ["drbd_info.txt", "drbd-events2.txt", "drbd-status.txt"])
def test_real_output_is_read(name):
    files = find(CHECKOUT / "suites/checks/selftest/captured" / name)
    view = views(files.states[0])[0]
    assert (view.local.disk, view.peers["peer"].disk) == ("UpToDate", "UpToDate")
    assert view.peers["peer"].connection == "Connected"


@pytest.mark.parametrize(
    ("edit", "without_east", "without_west"),
    [
        ('cib.xml | "of-west" value="10000" | "of-west" value="10"', "down", "stays"),
        ('cib.xml | "of-west" value="10000" | "of-west" value="1000"', "starts", "stays"),
        ("a | | mail role:Primary\n disk:UpToDate\n peer connection:StandAlone", "down", "stays"),
        ("a | | 0: cs:Connected ro:Primary/Secondary ds:Diskless/UpToDate", "starts", "down"),
    ],
)
def test_only_good_data_takes_over(tmp_path, edit, without_east, without_west):
    site = site_of(tmp_path, "RUNNING", edit)
    assert mail_without(site) == {"east": without_east, "west": without_west}


def test_a_vm_with_a_single_mount_cannot_migrate_live(tmp_path):
    resources = "primitive data Filesystem\nprimitive wiki VirtualDomain meta allow-migrate=true"
    site = site_of(tmp_path, f"crm.txt | | {resources}\ncolocation with inf: wiki data")
    assert RULES["migration-needs-two-primaries"].remarks(site)[0].text == "wiki on data"


def test_what_is_pending_is_not_shown_as_done(tmp_path):
    edit = 'cib.xml | "2" operation="start" rc-code="0" | "2" operation="stop" rc-code="1"'
    result = checked(edited(tmp_path, "RUNNING", edit) / "cib.xml")
    lines = overview(result)
    assert (lines["Nodes"], lines["Runs on east"]) == ("east (unclean), west", "disk, mail")
    assert lines["Pending"].startswith("fence east, ")
    assert result.findings[0].remarks[0].text.endswith("on east; east is fenced for it")


@pytest.mark.parametrize(
    ("file", "value", "fenced"),
    [
        ("a.sh", "\"'east:1;west:2'\"", []),
        ("a.sh", "\u201ceast:1,west:2\u201d", []),
        ("mail.txt", "\u201ceast:1;west:2\u201d", ["east", "west"]),
    ],
)
def test_quotes_in_a_host_map_prevent_the_fencing(tmp_path, file, value, fenced):
    script = f"pcs cluster setup c east west\npcs stonith create p fence_apc pcmk_host_map={value}"
    (tmp_path / file).write_text(script)
    by_node = fencing.of_each(Site(find(tmp_path)))
    assert [node for node in ("east", "west") if by_node[node].works] == fenced
