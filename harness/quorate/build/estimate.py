"""How long a build and a test take on this machine: by earlier runs, or else by a guess."""

from collections.abc import Collection
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from statistics import median

from quorate.build.sides import Sides
from quorate.clock.speed import quick_rate, setting_for
from quorate.compare.one_test import for_any_guest
from quorate.errors import InputError
from quorate.host.speed import known_slowness
from quorate.judge.judgement import Verdict
from quorate.lab.accel import plain_reason
from quorate.lab.checkpoint import MANIFEST
from quorate.lab.images import image
from quorate.lab.state import State
from quorate.plan.plan import Plan
from quorate.plan.topology import Topology
from quorate.runs.junit import durations
from quorate.runs.run_folder import FACTS, PLAN, had_longer_timers, read_values, runs

USUAL_SLOWNESS = 2.0
SPEEDUP = 2.5
"""An adaptive clock's mean rate, in working rates. On a twin it was 1.7 in a move, 2.3 in a power
cut, and 5.1 with a flapping link."""
FAULT_S, RETURNS_S, MINUTES_S = 6, 20, 25
"""In seconds of the lab: a test with a fault, and what the marks `returns` and `minutes` add. The
cluster's own waits come on top."""
BUSY_S = 20
"""How long a test keeps the CPUs busy, until each monitor has run once. The clock stays slow."""
EACH_START_S = 6
"""What each further VM adds to a failover. Four were back after 28 to 39 s."""
SLOW_RESYNC_S = 25
"""What a return after a power cut adds at DRBD's default rate, until the test raises that."""
AROUND_S, LOOK_S = 15, 2
"""In seconds of this machine: what a test takes beside its observation, and one without a fault."""
BUILD_S, EACH_GUEST_S, APPLY_S, UPGRADE_S = 90, 60, 90, 200
"""In emulation: a build, what each guest adds, a change, and what an upgrade adds for each node."""
STANDBY_S = 57
"""In seconds of the lab: the standby, the reboot and the return of a node that is upgraded."""
RELEASE_S = 600
"""In emulation: what a node takes from Debian 12 to 13. Its packages took 450 to 490 s."""
INSTALLATION_S = 400
"""In emulation: what a build on bare nodes adds. Their image took 39 s, and apt 338 s."""
RESTORE_S, IMAGES_S = 30, 120
"""In seconds of this machine: a start from a checkpoint, and the images of nodes and guests."""
KVM_SHARE = 0.3
RUNS = 20


@dataclass(frozen=True)
class Estimate:
    """The seconds that builds and tests will take in the lab of `plan`."""

    plan: Plan
    state: State
    accel: str
    reports: Path
    is_for_usual_machine: bool = False
    """Whether to leave out all that was measured, so that the times are the same at each call."""

    @cached_property
    def _has_kvm(self) -> bool:
        """Whether the lab is likely to run under KVM, and not in emulation."""
        if self.accel == "auto" and self.plan.clock_rate == 1:
            return not (known_slowness(self.state) or plain_reason())
        return self.accel == "kvm"

    @cached_property
    def _has_fixed_clock(self) -> bool:
        """Whether the lab's clock keeps one rate: under KVM, or because the plan sets the rate."""
        return self._has_kvm or "clock_rate" in self.plan.model_fields_set

    @cached_property
    def _working_rate(self) -> float:
        """The rate of the lab's clock while its nodes are busy."""
        if self._has_fixed_clock:
            return self.plan.clock_rate
        measured = None if self.is_for_usual_machine else known_slowness(self.state)
        slowness = measured or USUAL_SLOWNESS
        return setting_for(quick_rate(self.plan), slowness).working_rate

    @property
    def rate(self) -> float:
        """The mean clock rate that the lab is likely to have."""
        return self._working_rate if self._has_fixed_clock else self._mean_rate(self._working_rate)

    def _mean_rate(self, working_rate: float) -> float:
        """Return the mean rate of an adaptive clock that slows down to `working_rate`."""
        return min(1.0, working_rate * SPEEDUP)

    def images_s(self) -> float:
        """Return the seconds that the build of the images takes; 0 if they are built already."""
        return 0 if image.of_nodes(self.state, self.plan).folder.is_dir() else IMAGES_S

    def build_s(self, sides: Sides, *, has_checkpoint: bool = False) -> float:
        """Return the time for building the cluster of `sides` and applying its changes."""
        seconds: float = APPLY_S if sides.changes and not sides.is_built else 0
        if not has_checkpoint:
            seconds += BUILD_S + EACH_GUEST_S * len(self.plan.guests)
        if any(change.upgrade or change.sources for change in sides.changes):
            seconds += (UPGRADE_S + STANDBY_S / self.rate) * len(self.plan.members)
        return seconds * (KVM_SHARE if self._has_kvm else 1)

    def start_s(self, *, builds: bool) -> float:
        """Return the seconds of a build if `builds` or without a checkpoint; else of a restore."""
        if not builds and (self.state.checkpoint / MANIFEST).exists():
            return RESTORE_S
        return (BUILD_S + EACH_GUEST_S * len(self.plan.guests)) * (
            KVM_SHARE if self._has_kvm else 1
        )

    def test_s(
        self, test: str, marks: Collection[str], topics: Collection[str] = (), *, has_fault: bool
    ) -> float:
        """Return the expected seconds of `test` on this machine.

        It is assumed to pass, unless it is known to fail late in its return.

        `topics` are those of its mark `concerns`.
        """
        if "slow" in marks and not has_fault:
            return self.start_s(builds=True) + INSTALLATION_S * (KVM_SHARE if self._has_kvm else 1)
        if stored := self._stored_s.get((self._for_any_guest(test), Verdict.PASS)):
            return AROUND_S + median(stored) / self.rate
        if has_fault and "release_upgrade" in marks and self.plan.release == "bookworm":
            return RELEASE_S * len(self.plan.members) * (KVM_SHARE if self._has_kvm else 1)
        if has_fault and "monitors.busy" in topics:
            return AROUND_S + BUSY_S / self._working_rate
        timers = self.topology.timers
        waits_s = timers.held_writes_s + EACH_START_S * (timers.starts - 1)
        lab_s = FAULT_S + waits_s
        if "returns" in marks:
            lab_s += RETURNS_S
        if "minutes" in marks:
            lab_s += MINUTES_S
        if "fast resync" in self.plan.twin.lacks and {"returns", "power"} <= {*marks}:
            lab_s += SLOW_RESYNC_S
        if "returns" in marks:
            lab_s = max([lab_s, *self._stored_s.get((self._for_any_guest(test), Verdict.FAIL), [])])
        return AROUND_S + lab_s / self.rate if has_fault else LOOK_S

    @cached_property
    def topology(self) -> Topology:
        """The plan's topology. It is cached here, since the plan works it out at each call."""
        return self.plan.topology

    def _for_any_guest(self, test: str) -> str:
        """Return the id of `test` in a form that is the same for each guest of the plan."""
        return for_any_guest(test, self.plan.guests)

    @cached_property
    def _stored_s(self) -> dict[tuple[str, Verdict], list[float]]:
        """The seconds of the lab that each test took in the last runs of such a cluster."""
        seconds: dict[tuple[str, Verdict], list[float]] = {}
        if self.is_for_usual_machine:
            return seconds
        for run in list(runs(self.reports))[-RUNS:]:
            with suppress(InputError, ValueError):  # it is damaged, or had several rates
                rate = self._clock_rate_of(run)
                if not rate:
                    continue
                for case in durations(run):
                    if case.result and case.cluster_s:
                        key = self._for_any_guest(case.test), case.result.verdict
                        seconds.setdefault(key, []).append(case.cluster_s * rate)
        return seconds

    def _clock_rate_of(self, run: Path) -> float:
        """Return the mean clock rate of `run`; 0 if it had other timers or another cluster."""
        facts, plan = read_values(run / FACTS), read_values(run / PLAN)
        is_alike = (facts.get("profile") == "kvm") == self._has_kvm and not had_longer_timers(run)
        is_same = is_alike and plan.get("twin", {}).get("of", "") == self.plan.twin.of
        rate = float(facts.get("clock_rate", 0)) if is_same else 0
        return self._mean_rate(rate) if facts.get("clock") == "adaptive" else rate
