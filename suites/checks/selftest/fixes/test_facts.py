"""A fix rests on facts: the versions, the names and the design of the cluster."""

import re

import pytest
from quorate.site.fixes.catalogue import fix_for
from quorate.site.read.files import find
from quorate.site.rules.catalogue import RULES
from quorate.site.site import Site

from suites.checks.selftest.site.example import checked, edited


def fix_of(rule, folder):
    site = Site(find(folder))
    hits = RULES[rule].hits(site)
    assert hits, f"{rule} has no finding"
    return fix_for(site, RULES[rule], hits)


def new_values(fix):
    return {edit.name: edit.new for edit in fix.edits}


def all_edits(folder):
    findings = checked(folder, forecast=False).findings
    return [edit for finding in findings for edit in finding.fix.edits]


@pytest.mark.parametrize(("machine", "newest"), [("pc-i440fx-2.1", "pc"), ("pc-q35-2.1", "q35")])
def test_the_name_of_a_vm_does_not_choose_its_chipset(tmp_path, machine, newest):
    definition = edited(tmp_path, "mail.xml | <name>mail | <name>q35-mail") / "mail.xml"
    definition.write_text(
        re.sub(r"machine=\S[\w.-]+.", f"machine='{machine}'", definition.read_text())
    )
    assert [*new_values(fix_of("machine-type-removed", tmp_path)).values()] == [newest]


SCRIPTS_OF_9 = ["drbd.res | peer.sh | peer.9.sh", "drbd.res | after-resync-target | unfence-peer"]


def test_the_scripts_of_drbd_9_show_its_version_and_stay(tmp_path):
    edits = all_edits(edited(tmp_path, *SCRIPTS_OF_9))
    assert [edit for edit in edits if edit.kind in ("file", "drbd")] == []


def test_an_option_of_drbd_9_gets_its_script(tmp_path):
    edited(tmp_path, "drbd.res | internal; | internal; options { auto-promote no; }")
    assert new_values(fix_of("handler-for-drbd-8", tmp_path))["fence-peer"].endswith(".9.sh")


def test_scripts_of_both_versions_get_no_handler(tmp_path):
    edits = all_edits(edited(tmp_path, "drbd.res | unfence-peer.sh | unfence-peer.9.sh"))
    assert [edit for edit in edits if edit.name.endswith("fence-peer")] == []


WITH_DOMAIN = [
    "drbd.res | on east | on east.example.net",
    "drbd.res | on west | on west.example.net",
]
FLOATING = [
    "drbd.res | on east { address 198.51.100.11:7788; } | floating 198.51.100.11:7788;",
    "drbd.res | on west { address 198.51.100.12:7788; } | floating 198.51.100.12:7788;",
]
NO_FENCING = "drbd.res | fencing resource-and-stonith; |"


@pytest.mark.parametrize("hosts", [WITH_DOMAIN, FLOATING], ids=["domain", "floating"])
@pytest.mark.parametrize("policy", [[], [NO_FENCING]], ids=["fences", "does-not-fence"])
def test_no_handler_is_written_that_would_not_find_its_peer(tmp_path, hosts, policy):
    edits = all_edits(edited(tmp_path, *hosts, *policy))
    assert [edit for edit in edits if edit.name.endswith(("fence-peer", "fencing"))] == []


SLOW_PING = "drbd.res | ping-int 2; |"


def test_a_short_ping_int_is_a_choice_and_needs_drbds_fencing(tmp_path):
    fix = fix_of("lost-peer-noticed-late", edited(tmp_path / "fences", SLOW_PING))
    assert (fix.kind, new_values(fix)) == ("choice", {"ping-int": "1"})
    unfenced = edited(tmp_path / "unfenced", SLOW_PING, NO_FENCING, "TWO_PRIMARIES")
    assert fix_of("lost-peer-noticed-late", unfenced).kind == "by hand"
