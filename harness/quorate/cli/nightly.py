"""What a night will do: the cluster that it tests, and its tests in their order."""

from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import datetime
from math import ceil, inf
from pathlib import Path

from quorate.cli.collecting import Collecting
from quorate.cli.launch import Launch
from quorate.cli.night_cluster import COLLECTED, todays_image
from quorate.errors import InputError
from quorate.gate.choice import Candidate, deciding, untestable
from quorate.gate.twins import Twins
from quorate.gate.words import minutes
from quorate.judge.derived_limits import DEFAULT
from quorate.lab.images import image, updates
from quorate.lab.images.image import Image
from quorate.night import clusters, files
from quorate.night.check import rows_of
from quorate.night.clusters import Kept
from quorate.night.order import IN_TURN, fitting, in_order
from quorate.night.table import undecided
from quorate.night.turns import real_vms
from quorate.plan.twin import CIB
from quorate.runs import night as nights
from quorate.runs.history import History
from quorate.runs.night import Night
from quorate.runs.rows import Row
from quorate.text import named

BLAMED = 2
"""If the cluster has changed, a night keeps the time to run so many tests on the last good one."""


class Nightly(Collecting):
    """It `is_ready` unless pytest finds a mistake. The run then reports that."""

    def __init__(self, start: Launch, words: Sequence[str]) -> None:
        """Let pytest collect."""
        super().__init__(start, words)
        self.is_ready = self.has_options and not self.status
        self.reports = start.reports
        self.options: list[str] = []
        """For each run on tonight's cluster."""
        self.order: dict[Candidate, str] = {}
        self.passed: set[str] = set()
        """The tests whose last valid result is a pass."""
        self.deciding: list[str] = []
        """Without their results, a cluster gets no pass."""
        self.rows: list[Row] = []
        """Those that need no test."""
        self.takes_turns = False
        """Whether only some VMs of the twin need to be real."""
        self.absent: dict[str, Candidate] = {}
        """The tests of the other VMs, by their ids."""
        self.start_s = self.blame_s = 0.0
        self._image: Image | None = None

    @property
    def may_order(self) -> bool:
        """Shards must cut the same list, and the faults of an existing cluster have their order."""
        if not self.is_ready:
            return False
        return not (self.config.getoption("quorate_shard", None) or self.settings.inventory)

    @property
    def keeps_cluster(self) -> bool:
        """Whether Quorate can tell what the cluster is, and build it again."""
        return self.is_ready and self.is_here

    def take_cluster(self, tonight: Night, *, frozen: bool) -> None:
        """Take the updates, unless the night has begun on a cluster. Then keep the cluster."""
        state, plan = self.settings.state, self.sides.built
        if self.needs_lab:
            begun, last = clusters.by_name(self.reports, tonight.cluster), self._last(tonight.began)
            self._image = newest = image.of_nodes(state, plan)
            if begun and begun.image and (state.images / begun.image).is_dir():
                self._image = Image(state.images / begun.image)
            elif not frozen:
                self._image = todays_image(state, plan, tonight, last.image if last else "")
                newest = image.of_nodes(state, plan)
            if self._image != newest:
                self.options = [f"--quorate-set=node_image={self._image.folder.name}"]
        tonight.cluster = self.keep().folder.name

    def check(self, tonight: Night, accepted: Sequence[str]) -> None:
        """Check tonight's cluster against the last good one, and keep the limits of that."""
        good = nights.last_good(self.reports, tonight.began) if self.is_here else None
        self.rows = rows_of(self.reports, tonight, good, self, accepted)
        if whose := clusters.by_name(self.reports, tonight.limits):
            self.options.append(f"--quorate-limits-of={whose.file}")

    @property
    def warnings(self) -> list[str]:
        """Further lines for the summary."""
        absent = sorted({test.guest for test in self.absent.values()})
        turns = [f"VMs that were not real, and wait their turn: {named(absent)}"] * bool(absent)
        built = self._image if self._image and self._image.sources.is_file() else None
        lacks = built and updates.lacks_security(self.sides.built, built)
        return turns + [f"Warning: {updates.NO_SECURITY}"] * bool(lacks)

    def has_image(self, old: Kept) -> bool:
        """Return whether a kept cluster can be built again, with the packages that it had."""
        own = Image(self.settings.state.images / old.image)
        return not old.versions or (own.folder.is_dir() and own.versions == old.versions)

    @property
    def files_at(self) -> datetime | None:
        """When the twin was last made from the user's files."""
        twin, collected = self.sides.unchanged.twin, self.reports / COLLECTED
        own = (one for one in (Path(twin.folder, CIB), collected) if twin and one.exists())
        at_s = min((one.stat().st_mtime for one in own), default=0)
        return datetime.fromtimestamp(at_s).astimezone() if at_s else None

    def keep(self) -> Kept:
        """Store the cluster, with its versions once its image is built."""
        name = self._image.folder.name if self._image else ""
        versions = self._image.versions if self._image and self._image.folder.is_dir() else {}
        return clusters.keep(self.reports, self.sides.unchanged, name, versions)

    def _last(self, began: datetime) -> Kept | None:
        earlier = (one for one in nights.all_runs(self.reports).values() if one.began < began)
        names = [night.cluster for night in earlier if night.cluster and not night.proves]
        return clusters.by_name(self.reports, names[-1]) if names else None

    def put_in_order(self, tonight: Night, seconds: float = inf) -> None:
        """Order the tests that this night has not judged yet."""
        history, good = History(self.reports, tonight.began), nights.last_good(self.reports)
        old = clusters.by_name(self.reports, good.cluster if good and self.is_here else "")
        judged_s = {test: began.timestamp() for test, (began, _) in history.judged.items()}
        self.passed = {*history.judged} - {*history.reds}
        new, last = clusters.by_name(self.reports, tonight.cluster), self._last(tonight.began)
        concerns = clusters.concerns(old, self.sides.unchanged, new.versions if new else {})
        if self.takes_turns:
            self._take_turns(tonight, history, concerns.guests)
        each = self.candidates(returns=True, before=old.plan if old else None)
        tests = [test for test in each if test.id not in self.absent]
        if self.needs_lab:
            builds = bool(self.absent or (new and last and new != last))
            self.start_s = self.estimate.start_s(builds=builds)
        if old and new and old != new:
            longest_s = max(
                (test.seconds for test in tests if test.is_core and test.can_run), default=0
            )
            whole_s = self.estimate.start_s(builds=True) + BLAMED * longest_s
            self.blame_s = min(whole_s if self.needs_lab else 0, seconds / 4)
        left_s = seconds - self.start_s - self.blame_s
        reds, accepted = history.reds, history.accepted_reds
        must = deciding([one for one in tests if one.can_run], concerns)
        self.rows += (row for row in untestable(tests, concerns) if row.test)
        self.deciding = [row.test for row in undecided(self.reports, tonight, (t.id for t in must))]
        first = [test for test in must if test.id in self.deciding]
        order = in_order(
            tests,
            concerns,
            judged_s=judged_s,
            reds=reds,
            accepted=accepted,
            deciding=first,
            seconds=left_s,
        )
        done = {test for test, at_s in judged_s.items() if at_s == tonight.began.timestamp()}
        self.order = {test: why for test, why in order.items() if test.id not in done}

    def _take_turns(self, tonight: Night, history: History, concerned: Sequence[str]) -> None:
        """Run on a twin with fewer real VMs. A test of the project, or a profile, may use any.

        The user's own limits are for the start of all VMs.
        """
        if self.settings.objectives.resolve() != DEFAULT.resolve():
            return
        tests, plan, reds = [*self.candidates()], self.sides.unchanged, {*history.reds}
        needed = [*concerned, *(one.guest for one in tests if one.guest and one.id in reds)]
        earlier = ((test, began) for test, (began, _) in history.judged.items())
        judged_s = {test: began.timestamp() for test, began in earlier if began != tonight.began}
        real = real_vms(plan, needed, tests, judged_s)
        own = files.by_name(self.reports, tonight.files)
        if not own or real == [*plan.guests] or any(test.is_own for test in tests):
            return
        with suppress(InputError):
            [twin] = Twins.of([own], real, self.reports, Path(plan.twin.folder)).folders
            self.estimate = replace(self.estimate, plan=self.settings.read_plan(file=twin))
            self.options.append(f"--quorate-plan={twin}")
            self.absent = {test.id: test for test in tests if test.guest not in ("", *real)}

    @property
    def in_turn(self) -> list[str]:
        """All tests of a night that has not the time for each."""
        absent = (test for test in self.absent.values() if test.is_usual and test.can_run)
        return [test.id for test in (*self.order, *absent)]

    def estimated(self, seconds: float) -> Iterator[str]:
        """Yield the tests and the minutes for each reason, and those of the whole night."""
        tests = self.first(seconds - self.start_s - self.blame_s)
        counts, took_s = Counter[str](), Counter[str]()
        for test in tests:
            counts[why := self.order[test].partition(":")[0]] += 1
            took_s[why] += round(test.seconds)
        for why, count in counts.items():
            yield f"{why}: {count} test{'s' * (count > 1)}, {minutes(took_s[why])} min"
        whole = minutes(self.start_s + took_s.total())
        yield f"{len(tests)} of {len(self.order)} tests, about {whole} minutes"
        in_turn_s = sum(test.seconds for test, why in self.order.items() if why == IN_TURN)
        if len(tests) < len(self.order) and took_s[IN_TURN]:
            yield f"each test has its turn within about {ceil(in_turn_s / took_s[IN_TURN])} nights"

    def first(self, seconds: float) -> list[Candidate]:
        """Return the tests that fit into some time, and at least one."""
        return [*fitting([*self.order], seconds)] or [*self.order][:1]

    def remove_old(self) -> None:
        """Remove the clusters of removed nights, and each image but the last and the last good."""
        if not self.keeps_cluster:
            return
        runs, good = nights.all_runs(self.reports), nights.last_good(self.reports)
        kept = [self.keep(), clusters.by_name(self.reports, good.cluster if good else "")]
        if self.needs_lab:
            images = [one.image for one in clusters.all_kept(self.reports)]
            updates.remove(self.settings.state, images, but=[one.image for one in kept if one])
        files.remove_others(self.reports, {night.files for night in runs.values()})
        names = {name for night in runs.values() for name in (night.cluster, night.limits)}
        clusters.remove_others(self.reports, names | {one.folder.name for one in kept if one})
