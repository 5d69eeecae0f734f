"""What the page says of all results together: the verdict, the cluster, and what was not tested."""

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property
from math import isnan
from pathlib import Path
from statistics import fmean

from quorate.judge.invariants.catalogue import CATALOGUE
from quorate.judge.judgement import Judgement, Verdict
from quorate.plan.load import load
from quorate.record.finding import Finding
from quorate.report.entry import Entry, Longest
from quorate.report.sheet import answer, punch_list
from quorate.runs.counts import Counts
from quorate.runs.night import night_of
from quorate.runs.repeats import REPEAT
from quorate.runs.request import is_of_gate
from quorate.runs.results import WORST
from quorate.runs.run_folder import FACTS, PAGE, PLAN, interruption, read_values, unfinished
from quorate.runs.store import differing
from quorate.runs.test_file import Selection, folder_name, read_selection
from quorate.text import counted

FAMILIES = {
    "power": "power and whole machines",
    "network": "networks",
    "storage": "disks",
    "process": "daemons and guests",
    "fencing": "fence devices",
    "operations": "steps of an operator",
    "exhaustion": "exhausted resources",
    "capacity": "capacity",
}
"""The families of faults, by their marks."""


class Run:
    """The files of a run. One that was killed, or is of an earlier release, lacks some."""

    def __init__(self, name: str, folder: Path) -> None:
        self.name = name
        self.folder = folder
        self.facts = read_values(folder / FACTS)
        self.interruption = interruption(self.facts)
        self.cut_off = unfinished(self.facts)
        self.night = night.began if (night := night_of(folder)) else None
        self.is_of_gate = is_of_gate(folder)
        self.plan = read_values(folder / PLAN)
        self.twin = twin if isinstance(twin := self.plan.pop("twin", {}), dict) else {}
        self.selection = read_selection(folder) or Selection()

    @property
    def page(self) -> Path | None:
        """The report of the run. It has none before its end."""
        return page if (page := self.folder / PAGE).exists() else None

    @property
    def tested(self) -> str:
        """The cluster that the run has tested, as `a twin of office in the lab`."""
        if self.twin.get("of"):
            return f"a twin of {self.twin['of']} in the lab"
        if "existing" in self.facts:
            return f"the existing cluster {self.facts['existing'] or ''}".strip()
        corosync = self.plan.get("corosync")
        name = corosync.get("cluster_name") if isinstance(corosync, dict) else None
        return f"the cluster {name} in the lab" if name else "a cluster that the run does not name"

    @property
    def machines(self) -> str:
        """The nodes and the VMs of the run's cluster, in words."""
        nodes, guests = self.plan.get("nodes"), self.plan.get("guests")
        if isinstance(nodes, dict) and isinstance(guests, dict):
            return f"Nodes {', '.join(nodes)}; VMs {', '.join(guests)}"
        return "The run does not name its nodes"

    @property
    def place(self) -> str:
        """How the run has reached its cluster, in words; "" if that is not recorded."""
        if "existing" in self.facts:
            return "tested through SSH"
        return f"a lab with Debian {self.facts['release']}" if "release" in self.facts else ""

    @cached_property
    def settings(self) -> list[tuple[str, ...]]:
        """A row for each setting that differs from the reference plan, with both values."""
        if not self.plan:
            return []
        reference = load()
        # The plan of an earlier release lacks the newer settings. A twin has other machines.
        machines = "|".join((*reference.nodes, *reference.guests))
        irrelevant = re.compile(rf'^nodes\.|\{{|\tnothing$|"({machines})"|\t({machines})\t')
        differences = differing(reference.model_dump(mode="json"), self.plan)
        rows = (row for row in differences if not irrelevant.search("\t".join(row)))
        return [tuple(re.sub(r'[]["]', "", cell) or "none" for cell in row) for row in rows]


def twins_of(runs: Sequence[Run]) -> dict[str, dict[str, list[str]]]:
    """Return, by cluster, what its twins in `runs` replace and lack. Each part stands once."""
    twins: dict[str, dict[str, list[str]]] = {}
    for twin in (run.twin for run in runs if run.twin.get("of")):
        parts = twins.setdefault(twin["of"], {"replaces": [], "lacks": []})
        for verb, key in (("replaces", "replaced"), ("lacks", "left_out")):
            parts[verb] += [part for part in twin.get(key, ()) if part not in parts[verb]]
    return twins


class Overview:
    """The results of one or more runs, the worst first.

    Raises:
        InputError: a file of a run is damaged.
    """

    def __init__(self, runs: Mapping[str, Path], missing: Sequence[str] = ()) -> None:
        self.counts = Counts(runs, missing)
        results = self.counts.results
        ordered = sorted(
            results, key=lambda result: (result.ran_again, WORST.index(result.judged.verdict))
        )
        self.runs = [Run(*run) for run in runs.items()]
        self.entries = [Entry(*numbered) for numbered in enumerate(ordered, start=1)]
        self.final = [entry for entry in self.entries if not entry.result.ran_again]
        self.valid = [entry for entry in self.final if entry.judged.verdict is not Verdict.INVALID]
        self.untested = [*self.counts.not_run, *self.counts.skipped, *self.counts.left_out]
        self.punch_list = punch_list(self.valid)
        self.tested = " and ".join(dict.fromkeys(run.tested for run in self.naming_runs))
        self.twins = twins_of(self.runs)
        doubts = []
        if self.differing:
            doubts.append("replicas differ")
        if all(run.facts.get("not_covered") for run in self.runs):
            doubts.append("not all of it was tested")
        lacks_faults = bool(self.families(tested=False))
        self.answer = answer(self.counts, " and ".join(doubts), lacks_faults=lacks_faults)

    @property
    def naming_runs(self) -> list[Run]:
        """The runs that say which cluster was tested.

        A run has no plan if it ended before its lab was up, or had only a lab of bare nodes.
        Another run of the same night then names its cluster.
        """
        named_nights = {run.night for run in self.runs if run.night and run.plan}
        return [run for run in self.runs if run.plan or run.night not in named_nights]

    @property
    def interrupted(self) -> list[Run]:
        """The interrupted runs, except those that a later run of the same night has continued."""
        last = {run.night: run for run in sorted(self.runs, key=lambda run: run.name) if run.night}
        ends = (run for run in self.runs if not run.night or run is last[run.night])
        return [run for run in ends if run.interruption]

    @property
    def worst_outages(self) -> list[tuple[Entry, Longest]]:
        """The longest outage that misses its limit, and the longest of all, in valid results."""
        outages = [(entry, outage) for entry in self.valid for outage in entry.outages]
        outages.sort(key=lambda pair: pair[1].length_s, reverse=True)
        missed = [(entry, outage) for entry, outage in outages if outage.missed]
        return list(dict.fromkeys(missed[:1] + outages[:1]))

    @property
    def acknowledged(self) -> int:
        """The number of acknowledged writes that were looked for in their stores."""
        return sum(
            entry.judged.acknowledged.get(store, 0)
            for entry in self.valid
            for store in entry.judged.losses
        )

    @property
    def at_stake(self) -> list[int]:
        """The number of writes that each checked store had acknowledged before the fault."""
        return [
            writes.acknowledged
            for entry in self.valid
            for store, writes in entry.judged.at_stake.items()
            if store in entry.judged.losses
        ]

    @property
    def is_emulated(self) -> bool:
        """Whether any test ran in emulation."""
        recorded = (entry.recorded.acceleration for entry in self.entries)
        return "tcg" in (run.facts.get("profile") for run in self.runs) or "tcg" in recorded

    @property
    def adaptive_rates(self) -> tuple[float, float] | None:
        """The working rate and the mean rate of the tests whose clock followed the work."""
        working_rates, mean_rates = [], []
        for entry in self.valid:
            if entry.judged.mean_clock_rate:
                working_rates.append(entry.judged.clock_rate or 1.0)
                mean_rates.append(entry.judged.mean_clock_rate)
        return (fmean(working_rates), fmean(mean_rates)) if mean_rates else None

    @property
    def slowed(self) -> list[float]:
        """The fixed clock rates below 1 at which valid tests ran."""
        verdicts = (entry.judged for entry in self.valid)
        rates = {judged.clock_rate for judged in verdicts if not judged.mean_clock_rate}
        if any(rate is None or isnan(rate) for rate in rates):  # of an earlier release
            for run in self.runs:
                rates.update(map(float, re.findall(r"0\.\d+", str(run.facts.get("clock_rate")))))
        return sorted(rate for rate in rates if rate and rate < 1)

    @property
    def new_lines(self) -> list[tuple[Finding, list[Entry]]]:
        """Each error in the logs that is neither an alarm nor known, with its tests."""
        by_key: dict[str, tuple[Finding, list[Entry]]] = {}
        for entry in self.final:
            for line in entry.judged.new_lines:
                by_key.setdefault(str(line.facts.get("key")), (line, []))[1].append(entry)
        return [*by_key.values()]

    @property
    def promises(self) -> list[list[Entry]]:
        """The entries of the report, grouped by their test function."""
        groups: dict[str, list[Entry]] = {}
        for entry in self.entries:
            groups.setdefault(folder_name(entry.function), []).append(entry)
        return [*groups.values()]

    @property
    def repeats(self) -> dict[str, list[Judgement]]:
        """The valid verdicts of each test that a run repeated. Runs may differ in their cluster."""
        groups: dict[str, list[Judgement]] = {}
        for result in (entry.result for entry in self.valid):
            groups.setdefault(f"{REPEAT.sub('', result.test)} in {result.run}", []).append(
                result.judged
            )
        return {test: verdicts for test, verdicts in groups.items() if len(verdicts) > 1}

    def is_cut_off(self, entry: Entry) -> bool:
        """Return whether the run ended in the test of `entry`."""
        runs = (run for run in self.runs if run.name == entry.result.run)
        return any(entry.result.folder.name in map(folder_name, run.cut_off) for run in runs)

    def families(self, *, tested: bool) -> list[str]:
        """Return the fault families that were `tested`, with counts, or else the untested ones.

        Tests that name no family may be of any, so none is called untested beside them.
        """
        valid = {entry.result.test: entry.about for entry in self.valid}
        ran = Counter(mark for about in valid.values() for mark in about.marks)
        if tested:
            return [
                f"{FAMILIES[mark]}: {counted(ran[mark], 'test')}" for mark in FAMILIES if ran[mark]
            ]
        if any(
            entry.is_observed and not FAMILIES.keys() & {*entry.about.marks} for entry in self.valid
        ):
            return []
        return [words for mark, words in FAMILIES.items() if not ran[mark]]

    @property
    def ended_early(self) -> list[Entry]:
        """The tests that did not wait until the cluster was as before."""
        rules = "untested.return", "untested.end"
        return [
            entry
            for entry in self.valid
            if any(finding.is_of(*rules) for finding in entry.judged.untested)
        ]

    @property
    def unobserved(self) -> list[str]:
        """The names of all that the observers of the tested cluster could not see."""
        untested = (finding for entry in self.valid for finding in entry.judged.untested)
        return [
            *dict.fromkeys(
                finding.subject for finding in untested if finding.is_of("untested.unobserved")
            )
        ]

    @property
    def differing(self) -> list[Entry]:
        """The tests after which the replicas of an own VM differ without a known cause."""
        return [entry for entry in self.valid if entry.judged.differing]

    @property
    def longest_resync(self) -> Finding | None:
        """The longest time until an own VM was redundant again, of those without a limit."""
        untested = (finding for entry in self.valid for finding in entry.judged.untested)
        resyncs = (finding for finding in untested if finding.is_of("untested.resync"))
        return max(resyncs, key=lambda finding: finding.value or 0.0, default=None)

    def invariants(self) -> Iterator[tuple[str, str, Counter[str]]]:
        """Yield each invariant's number, its sentence, and how many valid tests had each state."""
        states_by_test = [
            entry.judged.invariants for entry in self.valid if entry.judged.invariants
        ]
        if not states_by_test:
            return
        for number in dict.fromkeys(invariant.number for invariant in CATALOGUE):
            words = "; ".join(
                invariant.sentence for invariant in CATALOGUE if invariant.number == number
            )
            yield (
                number,
                words,
                Counter(states.get(number, "not tested") for states in states_by_test),
            )

    @property
    def runs_by_cluster(self) -> list[list[Run]]:
        """The runs, grouped by the versions and the settings of the cluster that they tested."""
        groups: dict[str, list[Run]] = {}
        for run in self.runs:
            key = str((run.tested, bool(run.plan), run.settings, self.versions(run)))
            groups.setdefault(key, []).append(run)
        return [*groups.values()]

    def versions(self, run: Run) -> dict[str, dict[str, str]]:
        """Return the version of each program of the stack in a run, by node."""
        versions_by_test = (
            entry.recorded.versions for entry in self.entries if entry.result.run == run.name
        )
        return max(versions_by_test, key=len, default={})
