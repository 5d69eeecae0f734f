"""Limits, verdicts and causes for the user's own VM. The record is a doctored real power cut."""

from types import SimpleNamespace

import pytest
from quorate.build.living import _all_equal
from quorate.judge import limits
from quorate.judge.verdict import judge
from quorate.observe.write_workload import _read_store
from quorate.plan.load import load
from quorate.record.events import ConsoleLine, CopiesCompared, IcmpSample, Opened, StoreRead, Write
from quorate.record.timeline import Record
from quorate.report.failure import state
from quorate.services.connection import refused

from suites.checks.selftest.doctored import edited, honest


def own(record, firmware="bios", **opened):
    topology, vm = load().topology, {"image": "/srv/web.raw", "firmware": firmware}
    topology.guests["web"] = topology.guests["web"].model_copy(update=vm)
    kept = (e for e in record.events if not (isinstance(e, IcmpSample) and e.guest == "web"))
    return edited(
        Record(kept).without(ConsoleLine), Opened, lambda _: {"topology": topology, **opened}
    )


def test_it_passes_without_pings_and_console_and_says_what_was_not_seen():
    judged = judge(own(honest()))
    assert (judged.verdict, judged.invariants["I5"]) == ("pass", "held")
    assert judged.invariants["I9"] == "held in part"
    assert any("console of web" in one.subject for one in judged.untested)


@pytest.mark.parametrize(
    ("firmware", "acceleration", "is_untested"),
    [("uefi", "tcg", True), ("uefi", "kvm", False), ("bios", "tcg", False)],
)
def test_its_uefi_boot_is_not_tested_in_emulation(firmware, acceleration, is_untested):
    judged = judge(own(honest(), firmware, acceleration=acceleration))
    assert any("UEFI boot of web" in one.subject for one in judged.untested) is is_untested


def test_without_write_lost_writes_are_not_tested():
    kept = (
        e for e in honest().events if not (isinstance(e, Write | StoreRead) and "web" in e.store)
    )
    judged = judge(own(Record(kept), stores=("shop.redis", "shop.file")))
    assert (judged.verdict, judged.invariants["I5"]) == ("pass", "held in part")
    assert "writes to web" in [one.subject for one in judged.untested]


@pytest.mark.parametrize(("losers", "is_blamed"), [(("web",), True), (("web", "shop"), False)])
def test_it_is_blamed_for_lost_writes_only_if_no_other_guest_lost_any(tmp_path, losers, is_blamed):
    record = edited(
        own(honest()), StoreRead, lambda e: {"found": e.found[e.store.startswith(losers) :]}
    )
    assert ("synchronous_commit" in state(judge(record), record, tmp_path).fix) == is_blamed


@pytest.mark.parametrize(
    ("of", "found"), [("", "held"), ("web", "held in part"), ("shop", "broken")]
)
def test_its_differing_replicas_are_neither_sound_nor_broken(of, found):
    differ = {name: 0 if name == of else None for name in ("web", "shop")}
    judged = judge(edited(own(honest()), CopiesCompared, lambda _: {"differ": differ}))
    assert judged.invariants["I7"] == found
    assert judged.differing == (["web"] if of == "web" else [])


def test_a_build_goes_on_if_only_its_replicas_differ(planned):
    goes_on = _all_equal(SimpleNamespace(plan=planned()))
    assert goes_on({"shop": 0, "web": None})
    assert not goes_on({"shop": None, "web": 0})
    assert not goes_on({"web": None})


def test_only_shipped_limits_of_a_restart_grow(tmp_path):
    file = tmp_path / "objectives.yml"
    file.write_text("power_cut: {hit: {reads: {longest_s: 40}}}")
    found = limits.load(file)
    hit, bystander = (one.of_own_vm(100).limits for one in vars(found.power_cut).values())
    assert (hit.reads.longest_s, hit.writes.longest_s, hit.lost_writes) == (40, 126, 0)
    assert (hit.phases.fenced_s, hit.phases.answer_s) == (5, None)
    assert (bystander.reads.longest_s, bystander.writes.longest_s) == (16, 16)


def test_what_the_user_wrote_holds_also_if_it_equals_the_shipped_limit(tmp_path):
    file = tmp_path / "objectives.yml"
    file.write_text("power_cut: {hit: {writes: {longest_s: 26}, phases: {answer_s: 9}}}")
    hit = limits.load(file).power_cut.hit.of_own_vm(100).limits
    assert (hit.writes.longest_s, hit.phases.answer_s) == (26, 9)
    assert hit.redundant_again_s is None


def test_nothing_that_it_holds_or_says_gets_on_record(planned, lab):
    vm = planned().own_vm
    store = SimpleNamespace(name="shop.redis", guest=vm, read_all=lambda: ["secret", "3f2a 1"])
    assert _read_store(store, "3f2a").found == ("3f2a 1",)
    said = ("answered 'secret'", "error 1130: secret", "TimeoutError")
    assert [str(refused(vm, one)) for one in said] == ["a wrong answer", "error 1130", said[2]]
    lab.host.console_of(lab.plan.data_nodes[0], vm).write_text("secret")
    assert not lab.host.consoles()
