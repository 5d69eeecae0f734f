"""Old names, by their module. `hook.py` adds them when that module is imported.

All names of modules are below `quorate`. To rename something that was released, add a row.
"""

MOVED = {
    "bench": {"recovery_s": "former.calls.recovery_s"},
    "host.checks": {"Finding": "host.checks.Requirement"},
    "host.doctor": {
        "Finding": "host.checks.Requirement",
        "busy_processors": "former.machine.busy_processors",
        "step_ns": "former.machine.step_ns",
    },
    "judge.doubts.slowness": {
        "allowance": "judge.measures.slowness.allowance",
        "needed": "judge.measures.slowness.needed",
    },
    "judge.judgement": {"Part": "judge.judgement.Stored"},
    "judge.measures.spans": {"Process": "judge.measures.spans.GuestProcess"},
    "lab.accel": {"boot_time_s": "former.machine.boot_time_s"},
    "observe.journal_entries": {"Entry": "observe.journal_entries.JournalEntry"},
    "runs.former": {"read_judgement": "runs.old_verdicts.read_judgement"},
    "storage": {"storage": "storage.drbd"},
    "suites.former": {
        "expect_killed_load": "former.suites.expect_killed_load",
        "expect_refused_promotion": "former.suites.expect_refused_promotion",
    },
    "suites.quorum.held_writes": {
        name: f"cluster.held_writes.{name}" for name in ("BLOCKED", "NO_DEVICE", "WHY")
    },
    "target.own_cluster": {"OwnCluster": "existing.target.OwnCluster"},
    "target.target": {"Process": "target.target.Job"},
}
"""Names that a module had, and their new places. The module itself may be gone."""

RENAMED = {
    "judge.invariants.catalogue": {"Invariant.violations": "check"},
    "lab.lab": {"Lab.begin_test": "baseline.begin_test", "Lab.identity": "baseline.identity"},
    "plan.settings": {"Drbd.resync_rate_mib": "c_min_rate_mib"},
    "record.events.trial": {"Opened.profile": "acceleration"},
    "services.service": {"Store.push": "write", "Store.read": "read_all"},
}
"""Attributes and methods, and their new names on the same object."""

ATTRIBUTES = {
    "judge.invariants.catalogue": {"Invariant.sure": "former.records.always_sure"},
    "judge.judgement": {"Judgement.unfit": "former.judge.doubted"},
    "plan.settings": {"Operations.longest_monitor_s": "former.suites.longest_monitor_s"},
    "record.finding": {
        "Finding.evidence": "former.judge.evidence",
        "Finding.invariant": "former.judge.number",
        "Finding.sure": "former.judge.is_sure",
    },
    "record.status": {
        "Replica.healthy": "storage.drbd.is_healthy",
        "Replica.primary": "storage.drbd.may_write",
    },
}
"""Attributes that are now functions of the object."""

METHODS = {
    "judge.judgement": {
        "Judgement.of": "judge.judgement.Judgement.model_copy",
        "Stored.plain": "former.judge.plain",
    },
    "judge.measures.outage": {"Outage.plain": "former.judge.plain"},
    "judge.measures.performance": {"Performance.plain": "former.judge.plain"},
    "judge.measures.phases": {"Phase.plain": "former.judge.plain"},
    "record.expected_lines": {"Expected.covers": "former.records.covers"},
    "record.finding": {"Finding.__str__": "record.rules.first_wording.first_wording"},
}
"""Methods that are now functions of the object."""

WRAPPED = {"cluster.expectations": {"Expectations.known_gap": "former.suites.known_gap"}}
"""Methods that took other arguments. The function gets the method and the arguments."""
