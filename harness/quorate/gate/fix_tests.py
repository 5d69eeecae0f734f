"""Which test proves a fix: the one whose fault meets what the fix has changed."""

import re
from collections.abc import Sequence

from quorate.gate.choice import Candidate, tests_of_concern
from quorate.gate.concerns import Concern
from quorate.gate.settings import Setting
from quorate.gate.topics import use_of
from quorate.plan.plan import Plan
from quorate.site.edits.fix import Edit, Fix
from quorate.site.rules.catalogue import RULES

STEPS = "suites/operations/test_fixes.py::test_written_steps_run_while_clients_write"
AREAS = {"default": "rsc_defaults", "attribute": "node", "param": "resource", "meta": "resource"}


def best_test(fix: Fix, tests: Sequence[Candidate], plan: Plan) -> Candidate | None:
    """Return the one of `tests` that can prove `fix`, or None if no fault meets its settings."""
    able = [test for test in tests if test.can_run and not test.is_own]
    vms = _vms_of_fix(fix, plan)
    pattern = RULES[fix.rule].proved_by
    if pattern and (proving := [test for test in able if re.search(pattern, test.id)]):
        return max(proving, key=lambda test: (test.guest in vms, test.is_usual, test.is_core))
    topics = (Concern(topic, guests=vms) for edit in fix.edits for topic in _topics_of_edit(edit))
    return next((test for topic in topics for test, _ in tests_of_concern(able, topic)), None)


def _vms_of_fix(fix: Fix, plan: Plan) -> list[str]:
    """Return the booted VMs that `fix` is about, unless it is about all."""
    edits = (edit for edit in fix.edits if edit.kind != "file")
    text = " ".join(" ".join([edit.owner, edit.old, edit.new, *edit.resources]) for edit in edits)
    names = {*re.findall(r"[\w.-]+", text)}
    vms = [vm.name for vm in plan.guests.values() if names & {vm.volume, *vm.resources}]
    return vms if len(vms) < len(plan.guests) else []


def _topics_of_edit(edit: Edit) -> list[str]:
    """Return the topics whose tests use the setting of `edit`."""
    if edit.kind in ("file", "kernel", "service"):
        return []
    setting = Setting(AREAS.get(edit.kind, edit.kind), "", edit.name)
    was = [edit.old] if edit.old else []
    now = [edit.new] if edit.new else []
    return use_of(setting, was, now).topics.split()
