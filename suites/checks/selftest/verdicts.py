"""Stored verdicts, made by hand."""

import json
from typing import Any

from quorate.judge.judgement import Breach, Verdict
from quorate.judge.verdict import judge_file
from quorate.record.events import Event
from quorate.record.timeline import Timeline
from quorate.runs.old_verdicts import read_judgement
from quorate.runs.store import write_verdict

from suites.checks.selftest.client_events import sample, write
from suites.checks.selftest.records import cut, opened

TEST = "test_cut[web]"
PHASE = {"phase": "fault → membership", "length_s": 6.5, "uncertainty_s": 0.08, "distinct": True}


def outage(length_s, **changed):
    return {"after_s": 0.1, "length_s": length_s, "resolution_s": 0.096, "over": True} | changed


def service(*outages, phases=()):
    return {"outages": list(outages), "phases": list(phases)}


HEALTHY: dict[str, Any] = {
    "verdict": "pass",
    "broken": [],
    "unfit": [],
    "gaps": [],
    "causes": [],
    "reads": {"web": service(outage(22.44), phases=[PHASE]), "shop": service()},
    "connections": {"web": service(outage(21.9)), "shop": service()},
    "echoes": {"web": service(outage(20.1)), "shop": service()},
    "writes": {
        "web.redis": service(outage(24.0, resolution_s=1.0, after_s=0.3)),
        "shop.file": service(),
    },
    "detections_s": {},
    "acknowledged": {"web.redis": 61, "shop.file": 60},
    "losses": {"web.redis": "no write lost"},
    "limits": [],
    "performance": [],
}


def verdict(**changed):
    """Return a verdict as an earlier release stored it, of a healthy cluster but for some keys.

    Its reasons are sentences.
    """
    return read_judgement(json.dumps(HEALTHY | changed).encode())


def verdict_of_reads(length_s, **changed):
    """Return a verdict with one outage of web's reads, and no other measurement."""
    phase = PHASE | {"phase": "fault → answer", "length_s": length_s}
    reads = {"web": service(outage(length_s), phases=[phase])}
    return verdict(**{"reads": reads, "writes": {}} | changed)


def tolerated(finding, verdict=Verdict.LIMIT, why="a race", **more):
    """Return what a judgement with one limit of the stack or one accepted risk has."""
    breach = Breach(finding=finding, verdict=verdict, why=why, **more)
    return {"verdict": verdict, "breaches": (breach,)}


def store_record(folder):
    """Write the record of a test in which web did not answer for a second."""
    folder.mkdir()
    timeline = Timeline(folder / "timeline.jsonl")
    answers = [sample(n / 10, good=not 20 <= n < 30) for n in range(60)]
    events: list[Event] = [opened(), *answers, cut(2.0, "alpha"), write(1, 1)]
    for event in sorted(events, key=lambda event: event.at_s):
        timeline.note(event)
    timeline.close()
    return folder / "timeline.jsonl"


def store_run(folder):
    """Write a run of one judged test, and a folder without a test."""
    (folder / "allure").mkdir()
    write_verdict(folder / TEST, judge_file(store_record(folder / TEST)))
    return folder
