"""Which test proves a fix: the one whose fault meets what the fix has changed."""

import re
from collections.abc import Sequence

from quorate.gate.choice import Candidate, concerned
from quorate.gate.concerns import Concern
from quorate.gate.settings import Setting
from quorate.gate.topics import use_of
from quorate.plan.plan import Plan
from quorate.site.edits.fix import Edit, Fix

STEPS = "suites/operations/test_fixes.py::test_written_steps_run_while_clients_write"
TESTS = {
    r"guest_moves_when_its_node_loses_power": """fence-handler-missing handlers-swapped
        handler-for-drbd-8 handler-for-drbd-9 handler-misreads-cib handler-outlasts-promotion
        lost-peer-noticed-late promotion-ends-before-drbd order-missing order-after-start
        order-probably-missing colocation-missing colocation-probably-missing dependency-optional
        guest-cannot-fail-over move-not-cleared not-managed node-in-standby fence-device-stopped
        fence-device-banned fence-device-missing fence-device-for-any-node timeout-short""",
    r"firewall_cuts_the_host|one_node_survives_a_split": """drbd-does-not-fence
        two-primaries-go-on isolated-primary-writes fencing-off""",
    r"one_node_survives_a_split": "fence-race priority-delay-short",
    r"its_fenced_node_returns_at_once": "fenced-node-returns-early wrapper-outdated",
    r"waits_for_a_slow_fence_device": "handler-ends-before-fencing",
    r"its_replication_is_cut": "unfence-handler-missing unfence-on-wrong-hook",
    r"node_returns_after_a\[.*power cut\]": "resync-slow guest-fails-back",
    r"the_kernel_ends_it_to_free_memory": "corosync-killable",
    r"uses_up_a_resource_of_a_node\[.*memory-host\]": "node-hangs-without-memory",
    r"processors_of_a_node_are_busy": "cpu-weight-missing",
    r"a_daemon_stands_still\[.*attrd\]": "monitor-waits-for-attrd",
    r"freezes_for_three_seconds": "token-short",
    r"one_data_node_carries_all_guests": "utilization-ignored utilization-missing",
    r"its_qemu_is_killed": "monitor-missing",
}
"""The rules, by a pattern of their test. Any other fix gets the test of its settings' topic."""
AREAS = {"default": "rsc_defaults", "attribute": "node", "param": "resource", "meta": "resource"}


def best_test(fix: Fix, tests: Sequence[Candidate], plan: Plan) -> Candidate | None:
    """Return the one of `tests` that can prove `fix`, or None if no fault meets its settings."""
    able = [test for test in tests if test.can_run and not test.is_own]
    vms = _vms(fix, plan)
    for pattern in (pattern for pattern, rules in TESTS.items() if fix.rule in rules.split()):
        if found := [test for test in able if re.search(pattern, test.id)]:
            return max(found, key=lambda test: (test.guest in vms, test.is_usual, test.is_core))
    topics = (Concern(topic, guests=vms) for edit in fix.edits for topic in _topics(edit))
    return next((test for topic in topics for test, _ in concerned(able, topic)), None)


def _vms(fix: Fix, plan: Plan) -> list[str]:
    """Return the booted VMs that `fix` is about, unless it is about all."""
    edits = (edit for edit in fix.edits if edit.kind != "file")
    said = " ".join(f"{one.owner} {one.old} {one.new} {' '.join(one.resources)}" for one in edits)
    names = {*re.findall(r"[\w.-]+", said)}
    vms = [vm.name for vm in plan.guests.values() if names & {vm.volume, *vm.resources}]
    return vms if len(vms) < len(plan.guests) else []


def _topics(edit: Edit) -> list[str]:
    if edit.kind in ("file", "kernel", "service"):
        return []
    setting = Setting(AREAS.get(edit.kind, edit.kind), "", edit.name)
    return use_of(setting, [*filter(None, [edit.old])], [*filter(None, [edit.new])]).topics.split()
