"""A fix rests on facts: the versions, the names and the design of the cluster."""

import re

import pytest
from quorate.site.fixes.catalogue import fix_for, precautions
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


def remedy_of(rule, folder):
    [finding] = [f for f in checked(folder, forecast=False).findings if f.rule.name == rule]
    return " ".join(finding.remedies)


def hits_of(rule, folder):
    return RULES[rule].hits(Site(find(folder)))


def test_other_names_are_a_finding_and_no_remedy_installs_a_handler(tmp_path):
    edited(tmp_path, *WITH_DOMAIN, NO_FENCING, 'drbd.res | fence-peer " | # "')
    assert {hit.subject.node for hit in hits_of("handler-misses-peer", tmp_path)} == {
        "east",
        "west",
    }
    assert "/usr/local/sbin" not in remedy_of("drbd-does-not-fence", tmp_path)


def test_drbd_that_promotes_itself_is_told_to_use_its_quorum(tmp_path):
    mounted = (
        "crm.txt | | primitive data Filesystem params device=/dev/drbd7 directory=/srv fstype=xfs"
    )
    resource = (
        "data.res | | resource data { device /dev/drbd7; disk /dev/vg/data; meta-disk internal;"
    )
    east = "data.res | | on east { address 198.51.100.11:7799; }"
    west = "data.res | | on west { address 198.51.100.12:7799; } }"
    remedy = remedy_of("drbd-does-not-fence", edited(tmp_path, mounted, resource, east, west))
    assert ("quorum majority" in remedy, "/usr/local/sbin" in remedy) == (True, False)


@pytest.mark.parametrize(("fstype", "policy"), [("gfs2", "freeze"), ("xfs", "stop")])
def test_a_cluster_file_system_freezes_without_quorum(tmp_path, fstype, policy):
    mounted = f"crm.txt | | primitive data Filesystem params device=/dev/sdb fstype={fstype}"
    edited(tmp_path, "THIRD", mounted, "crm.txt | | property no-quorum-policy=ignore")
    assert new_values(fix_of("quorum-ignored", tmp_path)) == {"no-quorum-policy": policy}


@pytest.mark.parametrize(("version", "kind"), [("1.1.16", "by hand"), ("1.1.17", "plain")])
def test_pacemaker_gets_no_setting_that_it_does_not_know(tmp_path, version, kind):
    edited(tmp_path, f"crm.txt | stonith-max-attempts=INFINITY | dc-version={version}")
    assert fix_of("fencing-gives-up", tmp_path).kind == kind


@pytest.mark.parametrize(("section", "kind"), [("syncer { rate 40M; }", "by hand"), ("", "choice")])
def test_a_file_of_drbd_8_3_gets_no_option_in_the_form_of_8_4(tmp_path, section, kind):
    edited(tmp_path, "drbd.res | c-min-rate 30M; |", f"drbd.res | internal; | internal; {section}")
    assert fix_of("resync-slow", tmp_path).kind == kind


def test_an_arbitrator_gets_nothing_for_libvirt(tmp_path):
    fixes = precautions(Site(find(edited(tmp_path, "THIRD"))))
    nodes = {edit.name.split("/")[-2]: edit.nodes for fix in fixes for edit in fix.edits}
    assert nodes["libvirtd.service.d"] == ("east", "west")
    assert nodes["pacemaker.service.d"] == ("east", "third", "west")


def with_stop_timeout(folder, timeout):
    vm = f"crm.txt | | primitive shop VirtualDomain op stop timeout={timeout}"
    return edited(folder, vm)


def test_a_stop_of_a_day_is_the_mistake_and_no_fix_waits_for_it(tmp_path):
    day = with_stop_timeout(tmp_path / "day", 90000)
    assert [hit.subject.resource for hit in hits_of("timeout-too-long", day)] == ["shop"]
    assert hits_of("stop-outlasts-node", day) == []
    assert fix_of("stop-outlasts-node", with_stop_timeout(tmp_path / "2h", "2h")).kind == "by hand"
    assert fix_of("stop-outlasts-node", with_stop_timeout(tmp_path / "1h", "1h")).kind == "choice"


def test_a_longer_stop_is_plain_if_only_systemd_must_wait_longer(tmp_path):
    vm = "crm.txt | | primitive shop VirtualDomain op stop timeout=1h"
    edited(tmp_path, vm, "crm.txt | | property shutdown-escalation=2h")
    assert fix_of("stop-outlasts-node", tmp_path).kind == "plain"


@pytest.mark.parametrize(("agent", "count"), [("ocf:pacemaker:ping", 0), ("Filesystem", 1)])
def test_a_clone_that_only_watches_may_ignore_its_stop(tmp_path, agent, count):
    edited(
        tmp_path, f"crm.txt | | primitive extra {agent} op stop on-fail=ignore\\nclone extras extra"
    )
    assert len(hits_of("failed-stop-not-fenced", tmp_path)) == count


def test_a_remedy_has_the_clusters_name_of_an_option(tmp_path):
    edited(tmp_path, "NO_DEVICES", "crm.txt | stonith-enabled=true | fencing-enabled=false")
    assert "-n fencing-enabled -v true" in remedy_of("fencing-off", tmp_path)
