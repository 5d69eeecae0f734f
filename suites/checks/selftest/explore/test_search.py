"""The search, with a function in the place of the lab. It reads the files that pytest would get."""

import math
import runpy

import pytest
import quorate as q
from quorate.errors import InputError
from quorate.explore.search import Search
from quorate.explore.store import Result, Store

pytest_plugins = ["pytester"]


def kinds_in(file, plan):
    steps = []
    [test] = (f for name, f in runpy.run_path(str(file)).items() if name.startswith("test_"))
    test(plan, lambda *given: steps.extend(given))
    return [step.fault.kind for step in steps]


@pytest.fixture
def search(plan, tmp_path):
    """Goes on with a schedule of four steps. It is interrupted at the next one, or after `runs`."""
    alpha, bravo, arbiter = plan.topology.nodes.values()
    store = Store(tmp_path, plan)
    entry = store.entry_of(
        (
            q.Step(q.FrozenNode(arbiter)),
            q.Step(q.Standby(alpha), "recovery"),
            q.Step(q.PowerOff(alpha), "promotion"),
            q.Step(q.Shutdown(bravo), 5),
        )
    )
    entry.seed, entry.unfinished = 7, True
    store.save(entry)

    def go_on(breaks, runs=math.inf):
        store, ran = Store(tmp_path, plan), []

        def run_file(file):
            assert file.with_suffix(".json").exists()
            if len(ran) >= runs or not store.entries[entry.name].unfinished:
                raise KeyboardInterrupt
            ran.append(kinds := kinds_in(file, plan))
            broken = breaks({*kinds})
            return Result(verdict="fail" if broken else "pass", injected=len(kinds), broken=broken)

        with pytest.raises(KeyboardInterrupt):
            Search(store, run_file, math.inf).run(1)
        return ran, tmp_path / f"failure_{entry.name}.py"

    return go_on


def needs_two(kinds):
    return ["I5", "expected"] if {"standby", "power_off"} <= kinds else []


def test_failure_is_shortened_to_a_test_that_says_how_often_it_fails(search, plan):
    _, file = search(needs_two)
    assert kinds_in(file, plan) == ["standby", "power_off"]
    assert 'when="promotion"' in file.read_text()
    assert "It failed in 3 of 3 valid runs" in file.read_text()


def test_another_failure_does_not_replace_it(search, plan):
    _, file = search(lambda kinds: needs_two(kinds) or ["expected"])
    assert kinds_in(file, plan) == ["standby", "power_off"]


def test_rare_failure_keeps_its_steps(search, plan):
    answers = iter([["I1"], [], []])
    _, file = search(lambda _: next(answers))
    assert len(kinds_in(file, plan)) == 4
    assert "It failed in 1 of 3 valid runs" in file.read_text()


def test_interrupt_loses_no_run(search, plan):
    before, file = search(needs_two, runs=3)
    assert len(kinds_in(file, plan)) == 4
    after, _ = search(needs_two)
    assert not any(kinds in before for kinds in after)
    assert len(kinds_in(file, plan)) == 2


def test_only_steps_that_took_effect_in_a_valid_run_are_covered(search, plan, tmp_path):
    search(lambda _: [])
    store = Store(tmp_path, plan)
    [entry] = (entry for entry in store.entries.values() if entry.results)
    entry.results = [Result(verdict="invalid", injected=4), Result(verdict="fail", injected=2)]
    assert store.covered() == {("freeze", "healthy"): 1, ("standby", "recovery"): 1}


def test_damaged_entry_is_named(plan, tmp_path):
    (tmp_path / "schedule_1.json").write_text('{"steps": [[{"kind": "power_off"}, 1]]}')
    with pytest.raises(InputError, match=r"schedule_1\.json: damaged; delete it"):
        Store(tmp_path, plan)


@pytest.mark.parametrize(
    ("words", "message"),
    [
        ("explore --inventory site.yml", "only a lab is explored"),
        ("night --explore --until 06:00 --inventory site.yml", "only a lab is explored"),
        ("night --explore", "add --until"),
        ("explore -k power", "-k: explore makes its own tests"),
        ("explore failover", "failover: explore makes its own tests"),
        ("explore --profile none", "none"),
    ],
)
def test_refusal_is_one_line_before_anything_is_written(words, message, pytester, quorate):
    (pytester.path / "site.yml").write_text("nodes: {east: 127.0.0.1, west: 127.0.0.2}")
    done = quorate(*words.split())
    [line] = done.err.splitlines()
    assert message in line
    assert done.code == 2
    assert not (pytester.path / "reports").exists()
