"""`make prove`: a broken cluster is caught by its invariants, the healthy one must pass."""

import subprocess
from functools import cache
from subprocess import CompletedProcess

import pytest
from quorate.changes.change import BROKEN, load_change
from quorate.errors import Exit, InputError
from quorate.judge.known_causes import TABLE
from quorate.record.finding import Finding
from rich.console import Console

from suites.checks.prove import __main__ as module
from suites.checks.prove.__main__ import Proof, Wanted
from suites.checks.selftest.stored_runs import night_of_0_8_0

pytestmark = pytest.mark.programs
LOST = Finding(rule="I5", subject="web.redis", facts={"losses": {"lost": [3]}})
APART = Finding(rule="I7.no_dc")
ENDED = Finding(rule="expected", facts={"reason": "ended early: I5: web.redis: lost 1 (3)"})
MISSED = Finding(
    rule="limit.phase",
    subject="web",
    value=61,
    limit=26,
    facts={"objective": "power_cut.hit", "phase": "answer"},
)
I5 = Wanted("I5")


@pytest.mark.parametrize(
    ("cluster", "wanted", "found", "status", "holds"),
    [
        ("bad", [I5], [LOST, APART], 1, True),
        ("bad", [I5], [LOST], 10, False),
        ("bad", [I5], [APART], 1, False),
        ("bad", [I5], [ENDED], 1, False),
        ("bad", [I5, Wanted("I6")], [LOST], 1, False),
        ("bad", [Wanted("limit.phase", "web")], [APART, MISSED], 1, True),
        ("bad", [Wanted("limit.phase", r"power_cut\.hit web")], [MISSED], 1, True),
        ("bad", [Wanted("limit.phase", "shop")], [MISSED], 1, False),
        ("bad", [I5], [], 0, False),
        ("healthy", [], [], 0, True),
        ("healthy", [], [], 10, False),
        ("healthy", [], [LOST], 1, False),
    ],
)
def test_a_broken_cluster_is_caught_and_the_healthy_one_passes(
    cluster, wanted, found, status, holds
):
    assert Proof(cluster, tuple(wanted), tuple(found), status, 1.0).holds is holds


@pytest.mark.parametrize(
    ("found", "shown"),
    [((APART, LOST), "I5: web.redis: lost 1 (3)"), ((APART,), "I7: no node is DC"), ((), "")],
)
def test_the_finding_that_was_wanted_is_shown(found, shown):
    assert Proof("bad", (I5,), found, 1, 1.0).shown == shown


@pytest.mark.parametrize("file", sorted(BROKEN.iterdir()), ids=lambda file: file.stem)
def test_each_broken_cluster_names_what_it_must_show(file):
    assert module.wanted_of(load_change(file.stem))


@cache
def collected(*selection, tests_of=module.tests_of):
    return tests_of(selection)


@pytest.fixture
def runs(monkeypatch):
    """The clusters and tests that were run. All broken clusters but one are caught."""
    done: list[tuple[str, ...]] = []

    def prove(name, wanted, arguments):
        done.append((name, *arguments))
        return Proof(
            name, tuple(wanted), (), int(name not in ("healthy", "limits", "two-node")), 1.0
        )

    def missing(_):
        return ()

    monkeypatch.setattr(module, "prove", prove)
    monkeypatch.setattr(module, "tests_of", lambda selection: [*collected(*selection)])
    monkeypatch.setattr(Proof, "missing", property(missing))
    return done


def test_each_test_runs_on_each_broken_cluster_and_then_on_the_healthy_one_once(runs):
    assert module.main(["cache-unsafe", "stickiness-0"]) == 0
    assert [run[0] for run in runs] == ["cache-unsafe", "stickiness-0", "healthy"]
    assert runs[0][-3:] == ("--change", "cache-unsafe", "--until-broken=I5")
    cut = "suites/failover/test_power_cut.py::test_guest_moves_when_its_node_loses_power[web]"
    back = "suites/rejoin/test_return.py::test_node_returns_after_a[web-power cut]"
    assert runs[-1] == ("healthy", cut, back)


def test_a_cluster_that_is_not_caught_is_an_error(runs, capsys, monkeypatch):
    monkeypatch.setattr(module, "tests_of", lambda _: ["one"])
    assert module.main([]) == 1
    assert {run[0] for run in runs} == {"healthy", "limits", *(f.stem for f in BROKEN.iterdir())}
    assert capsys.readouterr().out.count("NOT CAUGHT") == 1


def test_healthy_by_name_gets_the_tests_of_all_broken_clusters(runs, monkeypatch):
    monkeypatch.setattr(module, "tests_of", lambda selection: selection[:1])
    assert module.main(["cache-unsafe", "healthy"]) == 0
    broken, plain, *with_profiles = runs
    assert (broken[0], plain[0]) == ("cache-unsafe", "healthy")
    assert {"suites/failover", "suites/capacity"} < set(plain)
    assert ("healthy", "--profile=services", "suites/services") in with_profiles
    assert ("healthy", "--profile=two-nodes", "suites/designs/test_split.py") in with_profiles


@pytest.mark.parametrize(
    ("names", "at", "left"),
    [
        ([], "two-node", "two-node two-nodes-unfenced vote-too-many limits healthy"),
        ([], "healthy", "healthy"),
        (["cache-unsafe", "one-ring", "two-node"], "one-ring", "one-ring two-node"),
        (["cache-unsafe", "--set", "clock_rate=0.5"], "healthy", "healthy --set clock_rate=0.5"),
    ],
)
def test_an_interrupted_run_shows_what_is_done_and_names_what_is_left(
    names, at, left, monkeypatch, capsys
):
    def prove(name, wanted, _):
        if name == at:
            raise KeyboardInterrupt
        return Proof(name, tuple(wanted), (), 1, 1.0)

    monkeypatch.setattr(module, "prove", prove)
    monkeypatch.setattr(module, "tests_of", lambda _: ["one"])
    assert module.main(names) == Exit.INTERRUPTED
    *shown, last = capsys.readouterr().out.splitlines()
    assert "cache-unsafe" in "".join(shown)
    assert last == f"prove: interrupted; to go on: python -m suites.checks.prove {left}"


def test_the_status_of_a_run_is_that_of_its_proof(monkeypatch, tmp_path):
    monkeypatch.setattr(module, "LATEST", tmp_path)
    monkeypatch.setattr(module, "run_pytest", lambda *_, **__: Exit.INVALID)
    assert module.prove("bad", [I5], []).status == Exit.INVALID


@pytest.mark.parametrize(
    ("limit", "test", "result"),
    [
        ("large-packets-lost", "test_mtu", "ok"),
        ("other", "test_plain", "GONE; remove other from known_causes.toml"),
        ("other", "test_skipped", "NOT TESTED: other; run it on the reference"),
    ],
)
def test_a_limit_is_gone_only_if_its_test_has_run(limit, test, result, monkeypatch, tmp_path):
    monkeypatch.setattr(module, "LATEST", night_of_0_8_0(tmp_path))  # only its MTU is a limit
    monkeypatch.setattr(module, "run_pytest", lambda *_, **__: Exit.OK)
    monkeypatch.setattr(module, "SURE_LIMITS", {limit: f"suites/test_a.py::{test}"})
    assert [proof.result for proof in module.proofs(["limits"], [])] == [result]


def test_each_sure_limit_is_a_known_one_and_has_a_test():
    assert {*module.SURE_LIMITS} < {cause.name for cause in TABLE if cause.verdict == "limit"}
    assert len(module.tests_of([*module.SURE_LIMITS.values()])) == len(module.SURE_LIMITS)


def test_a_selection_without_a_test_is_refused(monkeypatch):
    monkeypatch.setattr(subprocess, "run", lambda *_, **__: CompletedProcess([], 5, stdout=""))
    with pytest.raises(InputError, match=r"^test: suites -k x: pytest selects no test$"):
        module.tests_of(["suites", "-k", "x"])


def test_an_unknown_cluster_is_named(capsys):
    assert module.main(["nope"]) == Exit.USAGE
    assert "no broken cluster 'nope'; write one of " in capsys.readouterr().err


def test_a_healthy_cluster_that_is_not_green_is_marked():
    console = Console(record=True, width=100)
    console.print(module.table([Proof("healthy", (), (LOST,), 1, 61.0)]))
    assert "NOT GREEN" in console.export_text()


@pytest.mark.parametrize("cluster", ["bad", "healthy"])
def test_an_invalid_run_blames_neither_the_tests_nor_the_cluster(cluster):
    assert Proof(cluster, (I5,), (LOST,), Exit.INVALID, 1.0).result == "INVALID"


def test_options_reach_each_run(runs):
    module.main(["cache-unsafe", "--set", "clock_rate=0.5"])
    assert [run[1:3] for run in runs] == [("--set", "clock_rate=0.5")] * 2


def test_two_short_nights_prove_each_cluster_once(monkeypatch, tmp_path):
    begun = []

    def prove(name, *_):
        begun.append(name)
        if len(begun) == 2:
            raise KeyboardInterrupt
        return Proof(name, (), (), Exit.OK if name == "healthy" else Exit.FAILED, 1.0)

    monkeypatch.setattr(module, "prove", prove)
    monkeypatch.setattr(module, "tests_of", lambda _: ["one"])
    words = ["one-ring", "two-node", "healthy", f"--stamps={tmp_path}"]
    assert [module.main(words) for _ in range(3)] == [Exit.INTERRUPTED, Exit.OK, Exit.OK]
    assert begun[:3] == ["one-ring", "two-node", "two-node"]
    assert {*begun[3:]} == {"healthy"}  # once for each plan
