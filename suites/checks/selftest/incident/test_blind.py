"""The blind benchmark knows each fault, hides it from `quorate explain`, and grades strictly."""

import lzma
import re
from pathlib import Path
from typing import get_args

import pytest
from quorate.existing.faults import CutLink, Fence
from quorate.faults.catalogue import AnyFault
from quorate.faults.stress import LOADS, Limited
from quorate.incident.explain import explain
from quorate.record.timeline import read
from quorate.report.incident_data import explanation_data

from suites.checks.blind.cases import Case, Injected, case_of
from suites.checks.blind.expected import EXPECTED, OF_RESOURCE
from suites.checks.blind.score import Told, chains, grade

LOST = "Node a state is now lost"
FAILED = "Unexpected result (error) was recorded"
LEFT = "a was fenced, because a left the cluster"


def test_it_knows_the_answer_for_each_fault_and_each_load():
    assert {*EXPECTED} == {fault.kind for fault in (*get_args(AnyFault), CutLink, Fence)}
    assert {*OF_RESOURCE} == {*LOADS, *get_args(Limited)}


@pytest.mark.parametrize(
    ("kind", "logged", "told", "result"),
    [
        ("power_off", LOST, f"{LEFT}?", "right"),
        ("power_off", LOST, f"{LEFT}, because smartd on a complained", "wrong"),
        ("power_off", LOST, f"{LEFT}?; b left the cluster?", "wrong"),
        ("power_off", "", "", "missed"),
        ("killed_process", LOST, f"{LEFT}, because corosync on a died", "right"),
        ("killed_process", LOST, f"{LEFT}, because corosync on b died", "wrong"),
        ("killed_process", LOST, f"{LEFT}?", "not found"),
        ("killed_process", LOST, "", "missed"),
        ("carrier_loss", LOST, "b left the cluster, because the network between a, b", "right"),
        ("carrier_loss", LOST, "b left the cluster, because b lost its carrier", "wrong"),
        ("carrier_loss", "", "", "right"),
        ("carrier_loss", "Actions: Move       web ( a -> b )", "", "missed"),
        ("standby", "Actions: Move       web ( a -> b )", "", "right"),
        ("standby", "Actions: Stop       web ( a )", "", "missed"),
        ("standby", "Actions: Stop       ping:0 ( a )", "", "right"),
        ("standby", LOST, "", "right"),
        ("standby", "", "web moved, because a is in standby", "wrong"),
        ("standby", "", "web stayed down, because a is in standby", "right"),
        ("standby", FAILED, "", "missed"),
        ("standby", FAILED, "a was fenced, because the stop of web failed", "not counted"),
    ],
)
def test_grades(kind, logged, told, result):
    """A question mark ends a chain whose cause was not found."""
    fault = Injected(kind, {"kind": kind, "program": "corosync"}, ("a",))
    answer = [
        Told(chain.rstrip("?").split(", because "), has_cause=not chain.endswith("?"))
        for chain in filter(None, told.split("; "))
    ]
    assert grade(Case({"a": "", "b": logged}, [fault], {"a"}), answer) == result


def test_a_real_record_is_explained_without_the_lines_of_quorate(tmp_path):
    packed = Path(__file__).parents[1] / "captured" / "split-two-nodes-unfenced.jsonl.xz"
    (record := tmp_path / "record").write_bytes(lzma.decompress(packed.read_bytes()))
    case = case_of(read(record))
    for node, journal in case.journals.items():
        assert not re.search("(?i)quorate", journal)
        (tmp_path / f"{node}.log").write_text(journal)
    assert grade(case, chains(explanation_data(explain([*tmp_path.glob("*.log")])))) == "right"
