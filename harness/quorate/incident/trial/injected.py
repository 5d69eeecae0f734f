"""The part of a test's own faults in a failure. Nobody has to search for what the test has done."""

import re
from collections.abc import Sequence
from dataclasses import replace
from math import inf
from pathlib import Path

from quorate.incident.advice import Advice, Topic, advice_of_rule
from quorate.incident.chain import Chain, configured, logged
from quorate.incident.evidence import Evidence
from quorate.incident.messages import Kind
from quorate.incident.trial.recorded_evidence import RECORD
from quorate.incident.trial.usual import without_usual
from quorate.incident.troubles import Trouble
from quorate.record.events import FaultInjecting
from quorate.record.expected_lines import Alarm
from quorate.record.finding import Finding
from quorate.record.overload import hangs, is_load
from quorate.record.timeline import Record

BY_LACK = ("limit.reads", "limit.writes", "limit.echoes", "unended", "expected", "I8", "I9", "I11")
"""What a lack of CPU or memory can break by itself."""
ALARMS = (Alarm.FAILED_AGENT.value, Alarm.HUNG_TASK.value)
WEIGHT = "systemctl set-property pacemaker.service CPUWeight=100"
VMS_FIRST = "systemctl set-property system.slice CPUWeight=50"
WORKING_SET = (
    "printf 'w /sys/kernel/mm/%s - - - - %s\\n' lru_gen/enabled 1 lru_gen/min_ttl_ms 1000 "
    "transparent_hugepage/enabled madvise > /etc/tmpfiles.d/memory.conf && "
    "systemd-tmpfiles --create memory.conf"
)
LIMIT = "Limit what one service may take of {node}, with `{key}=` in its unit."
ENDS_PROCESS = ("killed_process", "stopped_process")
"""Pacemaker kills a daemon that hangs."""
SEARCHES = {
    "stress pressure real_time_load": (
        (Trouble.LOAD, Trouble.MEMORY, Trouble.BLOCKED, Trouble.DAEMON),
        "Limit what one service may take of {node}: see systemd.resource-control(5).",
    ),
    "full_connection_table": ((Trouble.TABLE,), "Give pings a `notrack` rule on {node}."),
    "frozen_node kernel_crash": ((Trouble.LOAD, Trouble.KERNEL), ""),
    "killed_process stopped_process": ((Trouble.DAEMON, Trouble.LOAD), ""),
    "carrier_loss dropped_traffic slow_traffic": ((Trouble.INTERFACE, Trouble.NETWORK), ""),
    "stalled_replica failed_replica bad_replica lost_shared_disk failed_system_disk "
    "full_filesystem exhausted_inodes full_thin_pool": (
        (Trouble.STORAGE, Trouble.FILES, Trouble.BLOCKED),
        "",
    ),
}
"""By kinds of fault: the advice that would only lead to the fault, and what takes its place."""


def faults_behind(record: Record, broken: Finding) -> list[FaultInjecting]:
    """Return the faults that were in place when a promise was broken, or else the last before."""
    before = [fault for fault in record.faults if fault.at_s <= (broken.until_s or inf)]
    in_place = [
        fault for fault in before if (record.lifted_s(fault) or inf) >= (broken.from_s or 0)
    ]
    return in_place or before[-1:]


def beyond_faults(cause: Chain, faults: Sequence[FaultInjecting], evidence: Evidence) -> Chain:
    """Return `cause` without the `faults` themselves, and without the advice to search for them."""
    kinds = {fault.form.get("kind") for fault in faults}
    named_s = {fact.at_s for fact in evidence.all(Kind.FAULT)} & {fault.at_s for fault in faults}
    if cause and cause.intended and cause.links[-1].at_s in named_s:
        cause = replace(cause, links=cause.links[:-1])
    only_says_vm_ended = cause.fetches_from_resource or cause.advises(Topic.FIND_WHAT_ENDED_VM)
    if "killed_guest" in kinds and only_says_vm_ended:
        return Chain()
    if any(_only_searches_for_killer(cause, fault) for fault in faults):
        cause = Chain(cause.links[:-1])
    if "faulty_fence_agent" in kinds:
        others = (step for step in cause.advice if step.topic is not Topic.CHECK_FENCE_DEVICE)
        cause = cause.with_fix(tuple(others))
    for fault in faults:
        cause = _without_search_for(fault, cause)
    return without_usual(cause, evidence)


def _only_searches_for_killer(cause: Chain, fault: FaultInjecting) -> bool:
    """Return whether the whole fix of `cause` is to find out what ended the daemon of `fault`."""
    if fault.form.get("kind") not in ENDS_PROCESS:
        return False
    search = (Topic.FIND_WHAT_ENDED_DAEMON, fault.form["node"], fault.form["program"])
    return [(step.topic, step.node, step.program) for step in cause.advice] == [search]


def _without_search_for(fault: FaultInjecting, cause: Chain) -> Chain:
    """Return `cause` with the advice of `SEARCHES` in place of each search for `fault`."""
    for kinds, (troubles, instead) in SEARCHES.items():
        if fault.form.get("kind") not in kinds.split():
            continue
        steps = []
        for step in cause.advice:
            if step.topic not in troubles or step.node not in fault.victims:
                steps.append(step)
            elif instead:
                steps.append(Advice(instead.format(node=step.node)))
        if tuple(steps) != cause.advice:
            return replace(cause, advice=tuple(steps), fetch="", fetches_from_resource=False)
    return cause


def lack_of_resources(record: Record, broken: Finding, evidence: Evidence, test: Path) -> Chain:
    """Return a chain if the test's load on a node's CPUs or memory has caused `broken`."""
    loads = [*filter(is_load, faults_behind(record, broken))]
    is_other_alarm = broken.is_of("I9") and broken.facts.get("alarm") not in ALARMS
    if not loads or not broken.is_of(*BY_LACK) or is_other_alarm:
        return Chain()
    fault, node = loads[-1], loads[-1].victims[0]
    file = test / f"{node}-protection.txt"
    settings = file.read_text(errors="replace") if file.is_file() else ""
    late = _first_timeout(evidence, node, fault.at_s)
    if not late and hangs(record, node):
        late = configured(f"{node} hung, and was not fenced", RECORD)
    if not late and not broken.is_of("limit", "unended"):
        return Chain()
    match fault.form.get("resource"):
        case "processors":
            return late.because(_lack_of_cpu(node, settings) if late else _vms_slowed_by_load(node))
        case "memory" if not _others_killed(evidence, node, fault.at_s):
            return late.because(_lack_of_memory(node, settings))
    return Chain()


def _first_timeout(evidence: Evidence, node: str, from_s: float) -> Chain:
    """Return the first operation on `node` that timed out since `from_s`."""
    for failed in evidence.all(Kind.FAILED, from_s, node=node):
        if re.search("(?i)timed out", failed.line.text):
            text = f"the {failed.action} of {failed.resource} on {node} timed out"
            return logged(text, failed.line)
    return Chain()


def _others_killed(evidence: Evidence, node: str, from_s: float) -> bool:
    """Return whether the OOM killer of `node` has killed more than the test's own load."""
    kill = re.compile(r"Killed process \d+ \((?!stress-ng)")
    return any(kill.search(line.text) for line in evidence.lines(node, from_s))


def _lack_of_cpu(node: str, settings: str) -> Chain:
    """Return why Pacemaker on `node` got too little CPU, by its `settings`."""
    if weight := re.search(r"(?m)^CPUWeight=\d{1,5}$", settings):
        text = f"Pacemaker got too little CPU there, despite {weight[0]}"
        return configured(text, RECORD, LIMIT.format(node=node, key="CPUQuota"))
    lack = "has no CPU share of its own" if "CPUWeight=" in settings else "got too little CPU"
    fix = advice_of_rule("cpu-weight-missing", f"On each node, type `{WEIGHT}`.")
    return configured(f"Pacemaker {lack} there", RECORD, fix)


def _vms_slowed_by_load(node: str) -> Chain:
    """Return the chain of VMs that had to share the CPUs of `node` with the test's load."""
    fix = f"Let VMs come before services: on each node, type `{VMS_FIRST}`, or a lower weight."
    return configured(f"the VMs and their storage shared the CPUs of {node} with it", RECORD, fix)


def _lack_of_memory(node: str, settings: str) -> Chain:
    """Return why `node` hung without memory, by its `settings`."""
    text, ttl = f"{node} had no free memory", re.search(r"min_ttl_ms:(\d+)", settings)
    if ttl and int(ttl[1]):
        text += f", and min_ttl_ms {ttl[1]} did not protect its programs"
        return configured(text, RECORD, LIMIT.format(node=node, key="MemoryMax"))
    if ttl:
        text += ", and its kernel does not protect the pages that are in use (min_ttl_ms is 0)"
    fix = advice_of_rule("node-hangs-without-memory", f"On each node, type `{WORKING_SET}`.")
    return configured(text, RECORD, fix)
