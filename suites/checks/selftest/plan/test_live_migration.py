"""The profile live-migration: its plan, its CIB, and what a real lab left."""

import re
import subprocess

import pytest
from lxml import etree
from quorate.errors import InputError
from quorate.fixtures.stack.templating import render
from quorate.judge.invariants.catalogue import violations
from quorate.judge.verdict import judge
from quorate.plan.load import load
from quorate.record.events import DomainChange, ReplicaChange
from quorate.record.timeline import Record
from quorate.survival.cib_edits import add_set

from suites.checks.selftest.doctored import CAPTURED, captured
from suites.checks.selftest.fixtures.test_cib import REPORTED, booted, scheduled
from suites.checks.selftest.plan.collected import assert_only_kernels_unknown
from suites.checks.selftest.site.example import checked

COLLECTED = CAPTURED.with_name("collected-live-migration.tar.xz")
NAMES = {"fence_address": "10.77.0.1", "fence_key": "/key", "ping_target": "10.77.2.1"}


def cib_of(lab, *profiles):
    lab.plan = load(profiles=["live-migration", *profiles])
    return etree.fromstring(render(lab, "cib.xml", elected={}, sbd_device="/dev/sbd", **NAMES))


@pytest.mark.parametrize("other", ["two-nodes", "qdevice", "shared-disk"])
def test_it_combines_with(lab, other):
    assert cib_of(lab, other).xpath("//primitive[*/*[@name='allow-migrate']]/@id") == [
        "web",
        "shop",
    ]
    assert "migration" in lab.plan.stack


@pytest.mark.parametrize(
    "setting", ["drbd.primaries=1", "drbd.protocol=A", "guest_disk.cache=writeback"]
)
def test_what_cannot_migrate_is_refused(setting):
    with pytest.raises(InputError, match=f"{setting.partition('=')[0]}: "):
        load(profiles=["live-migration"], settings=[setting])


def test_check_finds_no_mistake_in_its_collected_files():
    assert_only_kernels_unknown(checked(COLLECTED, forecast=False))


@pytest.mark.parametrize(
    ("attribute", "nodes", "actions"),
    [
        ({"standby": "on"}, ["alpha"], "migrate_to migrate_from stop demote stop"),
        ({"pingd": "0"}, ["alpha"], "migrate_to migrate_from stop"),
        ({"pingd": "0"}, ["alpha", "bravo"], ""),
    ],
)
def test_what_the_scheduler_makes_of_its_constraints(lab, tmp_path, attribute, nodes, actions):
    cib, _ = scheduled(booted(cib_of(lab)), tmp_path)
    for node in nodes:
        values = cib.find(f".//node_state[@uname='{node}']/transient_attributes")
        del values[:]
        add_set(values, "instance_attributes", REPORTED | attribute)
    (tmp_path / "cib.xml").write_bytes(etree.tostring(cib))
    done = subprocess.check_output(["crm_simulate", "-Sx", tmp_path / "cib.xml"], text=True)
    assert (
        re.findall(r"Resource action: \S*web +(migrate_\w+|start|stop|demote) ", done)
        == actions.split()
    )


def real(name):
    """Return a passed test: web leaves alpha, which goes into standby or loses power meanwhile."""
    return captured(CAPTURED.with_name(f"live-{name}.jsonl.xz"))


def rules(events):
    return {one.rule for one in violations(Record(events))}


def reported(record, detail):
    return next(one for one in record.of(DomainChange) if one.detail == detail)


@pytest.mark.parametrize("name", ["standby", "power-cut"])
def test_a_real_migration_passes(name):
    judged = judge(real(name))
    assert (judged.verdict, judged.invariants["I1"], judged.invariants["I2"]) == (
        "pass",
        "held",
        "held",
    )


@pytest.mark.parametrize("detail", ["Started Migrated", "Suspended Migrated"])
def test_two_processes_without_a_handover_run_twice(detail):
    record = real("standby")
    missing = reported(record, detail)
    assert "I1.two_nodes" in rules(one for one in record.events if one is not missing)


@pytest.mark.parametrize(
    ("name", "pause"), [("standby", "Suspended Migrated"), ("power-cut", "Started Migrated")]
)
def test_a_guest_runs_twice_if_the_paused_side_is_resumed(name, pause):
    paused = reported(real(name), pause)
    resumed = paused.model_copy(update={"at_s": paused.at_s + 0.01, "detail": "Resumed Unpaused"})
    assert "I1.two_nodes" in rules([*real(name).events, resumed])


def test_a_destination_that_serves_without_being_resumed_is_no_pass():
    record = real("standby")
    missing = reported(record, "Resumed Migrated")
    assert judge(Record(one for one in record.events if one is not missing)).verdict != "pass"


def test_two_primaries_break_i2_on_the_reference_plan():
    """As in the broken cluster dual-primary, which leaves the plan as it is."""
    record = real("standby")
    first = record.opened.model_copy(update={"topology": load().topology})
    assert {"I2.two_nodes", "I2.peer"} <= rules(
        first if one is record.opened else one for one in record.events
    )


@pytest.mark.parametrize(("suspended", "broken"), [("fencing", set()), ("no", {"I2.apart"})])
def test_one_of_two_disconnected_primaries_must_hold_its_writes(suspended, broken):
    record = real("standby")
    last = {one.node: one for one in record.of(ReplicaChange) if one.guest == "web"}

    def event(node, after_s, what, **states):
        at_s = record.faults[0].at_s + after_s
        return last[node].model_copy(update={"at_s": at_s, "what": what, "states": states})

    lost = [event(node, 1, "connection", connection="Connecting") for node in last]
    back = [event(node, 5, "connection", connection="Connected") for node in last]
    held = event("bravo", 0.9, "resource", suspended=suspended)
    assert rules([*record.events, held, *lost, *back]) == broken
