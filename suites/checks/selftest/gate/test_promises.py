"""What the gate takes for one promise, and when two red runs cannot be compared."""

from dataclasses import replace

import pytest
from quorate.compare.outcome import outcome_of, pooled_rows
from quorate.compare.promises import Promises
from quorate.judge.judgement import Breach, Judgement, Outage, Service, Verdict
from quorate.record.finding import Finding
from quorate.runs.rows import Standing

from suites.checks.selftest.gate.stand_in import PASSED, VMS, judged, limit, outage, refused, resync


def failed(*broken, guests=("web", "shop")):
    reads = dict.fromkeys(guests, Service(outages=()))
    return Judgement(verdict=Verdict.FAIL, broken=broken, reads=reads)


def test_the_name_of_a_vm_may_begin_with_that_of_another():
    assert (
        Promises(failed(guests=("web", "web-old"))).without_particulars("web-old hangs")
        == "VM hangs"
    )


def test_an_error_line_is_one_reading_whichever_vm_it_names():
    lines = [Finding(rule="I9.line", subject=vm, facts={"text": "oops"}) for vm in ("web", "shop")]
    promises = Promises(failed(*lines))
    assert len(promises.readings_of(promises.promise_of(lines[0]))) == 1


def test_an_outage_that_never_ends_before_and_after_can_hide_more():
    facts = {"resolution_s": 0.1}
    run = failed(Finding(rule="unended.reads", subject="web", from_s=0, value=99, facts=facts))
    texts = [row.text for row in outcome_of("test_cut", [run], [run]).rows if row.is_open]
    assert any("does not recover without the change either" in text for text in texts)


def ended_at(wait, *, dc, outage_s, is_over):
    """A run that a failed wait has ended, during or after an outage of shop."""
    unmet = Finding(rule="expected", facts={"reason": f"did not hold: {wait}; seen: DC {dc}"})
    unended = Finding(rule="unended.reads", subject="shop", from_s=0, facts={"resolution_s": 0.1})
    run = judged(unmet, outage(outage_s), *([] if is_over else [unended]))
    seen = Outage(after_s=0.0, length_s=outage_s, resolution_s=0.1, over=is_over)
    breach = Breach(finding=unmet, verdict=Verdict.FAIL, detail=wait)
    reads = run.reads | {"shop": Service(outages=(seen,))}
    return run.model_copy(update={"breaches": (breach,), "reads": reads})


@pytest.mark.parametrize(
    ("wait", "outage_s", "standing"),
    [
        ("no guest moves", 49.0, Standing.UNKNOWN),
        ("no guest moves", 200.0, Standing.WORSE),
        ("nobody is fenced", 49.0, Standing.WORSE),
    ],
)
def test_runs_that_end_at_the_same_wait_count_only_what_was_seen(wait, outage_s, standing):
    before = ended_at("no guest moves", dc="east", outage_s=50.0, is_over=True)
    after = ended_at(wait, dc="west", outage_s=outage_s, is_over=False)
    outcome = outcome_of("test_ping", [before], [after])
    assert outcome.worse == (standing is Standing.WORSE)
    assert standing in {row.standing for row in outcome.rows}


@pytest.mark.parametrize(("came_back", "is_worse"), [(False, False), (True, True)])
def test_a_later_wait_is_not_worse_if_the_old_cluster_never_came_that_far(came_back, is_worse):
    before = ended_at("shop answers", dc="east", outage_s=90.0, is_over=came_back)
    after = ended_at("nothing has failed", dc="east", outage_s=5.0, is_over=True)
    outcome = outcome_of("test_hang", [before], [after])
    assert outcome.worse == is_worse
    assert any(row.is_open and row.name.startswith("expected:") for row in outcome.rows)


def test_an_accepted_wait_excuses_no_vm_that_newly_stays_down():
    def with_accepted_wait(run):
        breach = run.breaches[0].model_copy(update={"verdict": Verdict.ACCEPTED})
        verdict = Verdict.FAIL if run.broken[1:] else Verdict.ACCEPTED
        changes = {"verdict": verdict, "broken": run.broken[1:], "breaches": (breach,)}
        return run.model_copy(update=changes)

    before, after = (
        with_accepted_wait(ended_at("no guest moves", dc="east", outage_s=5.0, is_over=is_over))
        for is_over in (True, False)
    )
    assert outcome_of("test_ping", [before] * 2, [after] * 2).worse


def test_runs_on_different_clocks_say_which_rates_differ():
    slow, fast = (failed().model_copy(update={"clock_rate": rate}) for rate in (0.1, 0.9))
    [row] = outcome_of("test_cut", [slow], [fast]).rows
    assert "0.1" in row.text
    assert "0.9" in row.text


def test_a_limit_that_stays_is_called_a_limit_and_a_risk_a_risk():
    def label(verdict):
        run = limit(refused("shop"), verdict)
        return outcome_of("test_cut", [run], [run]).rows[0].text.partition(":")[0]

    assert [label(Verdict.LIMIT), label(Verdict.ACCEPTED)] == ["limit as before", "accepted risk"]


def test_the_row_of_a_limit_shows_the_run_in_which_it_has_grown():
    after = [limit(resync(96, "shop")), limit(resync(300, "mail")), limit(resync(96, "shop"))]
    row = outcome_of("test_cut", [limit(resync(96))], after).rows[0]
    assert "newly met, in 1 of 3" in row.text
    assert "300" in row.text


def test_no_row_calls_a_test_not_worse_while_one_of_its_rows_is_open():
    good = outcome_of("test_cut", [PASSED], [PASSED])
    bad = outcome_of("test_cut", [PASSED], [judged(outage(99))])
    mixed = replace(bad, rows=(*bad.rows, *good.rows))
    assert [*pooled_rows([good])] == [*good.rows] != []
    assert [*pooled_rows([mixed])] == [*bad.rows]


def test_one_failed_run_that_breaks_no_promise_further_is_not_known():
    [row] = outcome_of("test_cut", [PASSED], [failed(guests=VMS)]).rows
    assert row.text == "not known: it fails only with the change, and one side has only one run"
    assert row.is_open


def test_replicas_that_newly_differ_are_named_with_their_runs():
    differs = PASSED.model_copy(
        update={"untested": (Finding(rule="untested.copies", subject="shop"),)}
    )
    [row] = outcome_of("test_cut", [PASSED], [differs]).rows
    assert row.text == "the replicas of shop newly differ, in 1 of 1 runs"
