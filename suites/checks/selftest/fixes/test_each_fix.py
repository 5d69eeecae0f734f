"""Each fix is right: its finding goes, none comes, a repeat changes nothing, the undo restores."""

import shlex

import pytest
from quorate.site import tools
from quorate.site.check.check import check_site
from quorate.site.check.fixing import Fixed, with_fixes
from quorate.site.fixes.catalogue import fix_for
from quorate.site.fixes.commands import command
from quorate.site.read.files import find
from quorate.site.rules.catalogue import RULES
from quorate.site.site import Site

from suites.checks.selftest.fixes.node import Node, meaning
from suites.checks.selftest.site.example import crm_statements, edited
from suites.checks.selftest.site.test_rules import MISTAKES

pytestmark = pytest.mark.programs
FIXABLE = [name for name, rule in RULES.items() if rule.fix]
OWN = {
    "utilization-ignored": [
        "crm.txt | strategy=utilization | strategy=default",
        "crm.txt | cpu=16 |",
    ],
    "priority-delay-short": [
        "WRAPPER",
        "crm.txt | | property priority-fencing-delay=10\\nrsc_defaults priority=1",
    ],
    "handler-for-drbd-9": [
        "drbd | | version: 8.4.11 (api:1/proto:86-101)",
        "drbd.res | peer.sh | peer.9.sh",
    ],
    "quorum-ignored": ["THIRD", "crm.txt | | property no-quorum-policy=ignore"],
    "monitor-missing": ["crm.txt | op monitor interval=30s | op start interval=0"],
    "promoted-at-boot": ["drbd.res | net { | startup { become-primary-on east; } net {"],
    "drbd-does-not-fence": ["drbd.res | fencing resource-and-stonith; |"],
    "option-removed": ["crm.txt | enabled=true | enabled=true stonith-action=poweroff"],
}
"""For these rules, the first mistake that has a fix is no cluster that could run."""
CASES = {
    rule: [OWN[rule]]
    if rule in OWN
    else [e.splitlines() for name, _, e in MISTAKES if name == rule]
    for rule in FIXABLE
}
FORMS = """fencing-gives-up startup-fencing-off fence-race utilization-ignored node-in-standby
    failures-never-expire monitor-missing role-not-monitored timeout-short monitor-waits-for-attrd
    order-missing stop-order-missing colocation-missing replica-on-node-without-disk
    move-not-cleared ping-stops-everything"""
"""Together they have each command of pcs and crmsh."""


@pytest.fixture(scope="module", autouse=True)
def _parsed_at_once():
    tools.crmsh(crm_statements(edits for own in CASES.values() for edits in own))


def broken(rule, tmp_path):
    """Return the first cluster of which `rule` has a fix, its folder, and that fix."""
    for number, edits in enumerate(CASES[rule]):
        site = Site(find(folder := edited(tmp_path / str(number), *edits)))
        if (fix := fix_for(site, RULES[rule], RULES[rule].hits(site))).edits:
            return site, folder, fix
    raise AssertionError(f"no mistake of {rule} has a fix")


def follow(site, folder, fix, tool):
    """Run the steps twice and undo them. Return the CIB that they had made."""
    name = next((edit.nodes[0] for edit in fix.edits if edit.nodes), "east")
    node = Node(site, folder, folder.with_name("home"), name)
    for edit in (edit for edit in fix.edits if edit.kind == "file" and edit.old):
        node.put(edit.name, edit.old)
    node.get([fix], tool)
    before = node.state()
    assert " -> " in node.run()
    after = node.state()
    assert after != before
    if not any(edit.kind in ("file", "service") for edit in fix.edits):
        assert not RULES[fix.rule].hits(node.site), "the finding stays on the node"
    assert " -> " not in node.run()
    assert node.state() == after
    node.undo()
    assert node.state() == before
    return after[-1]


@pytest.mark.parametrize("rule", FIXABLE)
def test_in_the_copy_and_on_a_node(rule, tmp_path):
    site, folder, fix = broken(rule, tmp_path)
    fixed = with_fixes(Fixed.of(check_site(site, forecast=False)), [fix])
    assert rule not in {one.rule.name for one in fixed.findings}
    assert follow(site, folder, fix, "pacemaker") == meaning(fixed.difference.new.site.cib.root)


@pytest.mark.slow
@pytest.mark.parametrize("tool", ["pcs", "crmsh"])
@pytest.mark.parametrize("rule", FORMS.split())
def test_pcs_and_crmsh_make_the_same_change(rule, tool, tmp_path):
    site, folder, fix = broken(rule, tmp_path)
    edits = (one for edit in fix.edits for one in (edit, edit.undo))
    if any(command(edit, tool) != command(edit) for edit in edits):
        own = follow(site, folder, fix, tool)
        assert own == follow(*broken(rule, tmp_path / "again"), "pacemaker")


@pytest.mark.parametrize(
    "tool", ["pacemaker", "pcs", pytest.param("crmsh", marks=pytest.mark.slow)]
)
@pytest.mark.parametrize("rule", FORMS.split())
def test_check_reads_the_commands_that_it_prints(rule, tool, tmp_path):
    _, folder, fix = broken(rule, tmp_path)
    (folder / "fix.sh").write_text("".join(f"{shlex.join(command(e, tool))}\n" for e in fix.edits))
    site = Site(find(folder))
    assert (site.unread, RULES[rule].hits(site)) == ([], [])
