"""Sound designs have no error and fail over. What hits the version in use is a finding."""

import pytest
from quorate.site import tools
from quorate.site.forecast.forecast import power_cuts
from quorate.site.names import node_named, quotable
from quorate.site.read.files import find
from quorate.site.rules.catalogue import rules_for
from quorate.site.site import Site

from suites.checks.selftest.site.example import checked, crm_statements, edited

DESIGNS = {
    "unfencing": (
        "NO_DEVICES",
        "crm.txt | | primitive keys stonith:fence_scsi meta provides=unfencing",
    ),
    "SBD with a disk": (
        "NO_DEVICES",
        "crm.txt | | primitive sbd stonith:external/sbd pcmk_delay_max=30",
    ),
    "SBD with a quorum device": ("NO_DEVICES", "WATCHDOG", "QDEVICE", "WRAPPER"),
    "a tiebreaker outside the cluster": ("DRBD_9", "TIEBREAKER"),
    "DRBD's quorum instead of fencing": (
        "DRBD_9",
        "TIEBREAKER",
        "THIRD",
        "crm.txt | enabled=true | enabled=false",
        ".quorate-ignore | | fencing-left-to-drbd: a VM without its disk does no harm",
        "crm.txt | clone-max=2 |",
        "crm.txt | no-disk disks | no-disk disks role=Promoted",
    ),
    "a distant replica": ("DRBD_9", "DISTANT"),
    "an arbitrator by its attribute": (
        "THIRD",
        "WRAPPER",
        "crm.txt | 3: third | 3: third attributes votes=only",
        "crm.txt | -inf: third | rule -inf: defined votes",
    ),
    "an arbitrator by exclusion": (
        "THIRD",
        "WRAPPER",
        "crm.txt | -inf: third | resource-discovery=exclusive rule 0: #uname ne third",
    ),
    "blades": ("crm.txt | fence_apc | fence_drac5", "crm.txt | 2.202 | 2.201"),
    "a device with a node in its id": (
        "NO_DEVICES",
        "crm.txt | | primitive host-west stonith:fence_xvm pcmk_delay_max=10",
    ),
    "a dump first": (
        "crm.txt | | primitive dump stonith:fence_kdump\\nfencing_topology east: dump fence-east",
    ),
    "a link monitor": (
        "crm.txt | | primitive link ethmonitor interface=br0 name=up op monitor interval=90s",
        "crm.txt | | clone links link",
        "crm.txt | | location linked mail rule -inf: up ne 1",
    ),
    "an agent of one's own": (
        "crm.txt | | primitive link ocf:local:health op monitor interval=10s\\nclone links link",
        "crm.txt | | location linked mail rule -inf: up ne 1",
    ),
    "a ticket": ("crm.txt | | rsc_ticket here site-a: disks:Promoted",),
}
STATEMENTS = crm_statements(DESIGNS.values())


@pytest.fixture(autouse=True)
def _parsed_at_once():
    tools.crmsh(STATEMENTS)


@pytest.mark.parametrize("edits", DESIGNS.values(), ids=DESIGNS)
def test_a_sound_design_has_no_error_and_fails_over(tmp_path, edits):
    result = checked(edited(tmp_path, *edits), forecast=False)
    assert [(one.rule.name, one.remarks) for one in result.of("error")] == []
    fates = [{fate.resource: fate.what for fate in cut.fates} for cut in power_cuts(result.site)]
    assert [(one["mail"], one["disk"], one["router"]) for one in fates[:2]] == [
        ("starts", "promoted", "stays"),
        ("stays", "stays", "stays"),
    ]


@pytest.mark.parametrize(
    ("version", "edits", "name", "severity"),
    [
        ("2.1.5", [], "handler-misreads-cib", "upgrade"),
        ("3.0.0", [], "handler-misreads-cib", "error"),
        ("3.0.0", ["DRBD_9"], "handler-misreads-cib", "warning"),
        ("2.1.5", ["crm.txt | linbit | heartbeat"], "agent-removed", "upgrade"),
        ("3.0.0", ["crm.txt | linbit | heartbeat"], "agent-removed", "error"),
        ("3.0.0", ["corosync.conf | knet | udpu"], "corosync-3-differs", "error"),
        ("2.1.5", ["crm.txt | | property default-action-timeout=9"], "option-removed", "warning"),
    ],
)
def test_the_version_in_use_decides_the_severity(tmp_path, version, edits, name, severity):
    site = Site(find(edited(tmp_path, f"crm.txt | | property dc-version={version}", *edits)))
    [rule] = [one for one in rules_for(site) if one.name == name]
    assert (rule.severity, bool(rule.remarks(site))) == (severity, True)


@pytest.mark.parametrize(
    ("name", "node"),
    [("A.one", "a.one.example"), ("a", ""), ("B.example", "b"), ("192.0.2.2", ""), ("", "")],
)
def test_a_name_stands_for_one_node_or_none(name, node):
    assert node_named(name, ["a.one.example", "a.two.example", "b", "192.0.2.1"]) == node


def test_what_a_lost_quote_has_joined_to_a_list_is_not_quoted():
    assert quotable("east west passwd=two words") == "east west …"
