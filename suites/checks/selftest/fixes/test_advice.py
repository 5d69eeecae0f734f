"""The printed remedy fits the cluster: its version, its groups, its own options."""

import pytest
from quorate.site.fixes.catalogue import fix_for
from quorate.site.fixes.words import advice
from quorate.site.read.files import find
from quorate.site.remedy import fill_in_names
from quorate.site.rules.catalogue import RULES
from quorate.site.site import Site

from suites.checks.selftest.site.example import edited

OLD = "crm.txt | enabled=true | enabled=true dc-version=2.0.5"
UNTIED = "crm.txt | colocation mail-on-disk inf: mail disks:Promoted |"
ONE_ROLE = "crm.txt | op monitor interval=29s role=Promoted \\ | \\"
GROUP = "crm.txt | | primitive ip IPaddr2 params ip=192.0.2.9\\ngroup all ip mail"
CASES = [
    ("colocation-missing", [UNTIED], "inf: mail disks:Promoted`"),
    ("colocation-missing", [UNTIED, OLD], 'with-rsc-role="Master"'),
    ("colocation-missing", [UNTIED, GROUP], "inf: all disks:Promoted`"),
    ("role-not-monitored", [ONE_ROLE], 'interval="29s" role="Promoted"'),
    ("role-not-monitored", [ONE_ROLE, OLD], 'interval="29s" role="Master"'),
    (
        "monitor-missing",
        [ONE_ROLE, "crm.txt | op monitor interval=31s role=Unpromoted | meta a=b"],
        'interval="31s" role="Unpromoted"',
    ),
    (
        "move-not-cleared",
        ["crm.txt | | location cli-ban-router-on-west routers -inf: west"],
        "`crm configure delete cli-ban-router-on-west`",
    ),
    ("node-unknown", ["crm.txt | 50: east | 50: east.example.net"], "mail 50: east`"),
    ("expected-votes-wrong", ["corosync.conf | two_node | expected_votes: 3\\ntwo_node"], "remove"),
    (
        "expected-votes-wrong",
        ["corosync.conf | two_node | expected_votes: 3\\ntwo_node", "corosync.conf | nodelist | a"],
        "write `expected_votes: 2`",
    ),
    (
        "master-resource",
        [
            "crm.txt | clone disks | ms disks",
            "crm.txt | promotable=true promoted-max=1 | master-max=2",
        ],
        "`clone disks disk meta promotable=true promoted-max=2 clone-max=2 notify=true`",
    ),
    (
        "fence-device-shares-power",
        ["crm.txt | fence_apc | fence_ipmilan"],
        "`crm configure fencing_topology east: fence-east SWITCH west: fence-west SWITCH`",
    ),
    (
        "utilization-ignored",
        [
            "NO_UTILIZATION",
            *(f"{n}/proc/meminfo | | MemTotal: 67108864 kB" for n in ("east", "west")),
        ],
        "west set cpu 1000`, `crm node utilization west set host_memory 61440`",
    ),
]


@pytest.mark.parametrize(("name", "edits", "words"), CASES)
def test_the_remedy_has(tmp_path, name, edits, words):
    site, rule = Site(find(edited(tmp_path, *edits))), RULES[name]
    hits = rule.hits(site)
    assert words in (
        advice(site, fix_for(site, rule, hits)) or fill_in_names(rule.instead, hits[0].names)
    )


@pytest.mark.parametrize(
    ("name", "edits", "why"),
    [
        ("utilization-ignored", ["NO_UTILIZATION"], "the memory of east is not known"),
        (
            "handler-misreads-cib",
            ["drbd.res | fence-peer.sh | fence-peer.sh --password hunter2"],
            "may hold a password",
        ),
        ("node-unknown", ["crm.txt | 50: east | 50: north"], "which node is meant"),
        ("node-unknown", ["crm.txt | 50: east | 50: weast"], "which node is meant"),
    ],
)
def test_a_value_that_is_unknown_or_secret_needs_a_person(tmp_path, name, edits, why):
    site = Site(find(edited(tmp_path, *edits)))
    fix = fix_for(site, RULES[name], RULES[name].hits(site))
    assert (fix.kind, why in fix.by_hand) == ("by hand", True)
