"""A stage for trials: fake cluster and fake observers that record their calls."""

from collections.abc import Callable

from quorate.cluster.cluster import Cluster
from quorate.record.timeline import Timeline
from quorate.target.target import Needs

from suites.checks.selftest.fake_lab import FakeLab
from suites.checks.selftest.records import OBSERVERS
from suites.checks.selftest.views import healthy

CLASSES = {
    "ReadProbe": "http_probe",
    "IcmpProbe": "icmp_probe",
    "WriteWorkload": "write_workload",
    "NodeAgents": "node_agent",
    "Journals": "journals",
    "Consoles": "consoles",
    "HostLoad": "host_load",
    "PowerLog": "power_log",
    "FinalState": "final_state",
}
"""Name of each observer by the name of its class in quorate.observe.observation."""


class Stage:
    """Records the calls of a trial's observers and cluster, and defines their effects."""

    def __init__(self, plan, lab, clock, record):
        self.plan, self.lab, self.clock, self.record = plan, lab, clock, record
        self.timeline = Timeline(record)
        self.status = healthy(plan)
        self.done: list[str] = []
        self.acts: dict[str, Callable[[], object]] = {}
        """Additional effects of calls, by `observer call`."""
        self.given: dict[str, dict[str, object]] = {}
        """Keyword arguments with which observers were made, by observer."""
        self.cluster = FakeCluster(self)
        lab.shell.answer("^crm_resource --wait")

    def call(self, what):
        """Record a call, and execute its effect."""
        self.done.append(what)
        if act := self.acts.get(what):
            act()

    def calls(self, call):
        """Return the observers that got a call, sorted, because some calls are concurrent."""
        return sorted(name for name, _, done in map(_parts, self.done) if done == call)

    def fails(self, what, error):
        """Make a call raise an error."""

        def fail():
            raise error

        self.acts[what] = fail


def _parts(done):
    return done.partition(" ")


class FakeCluster(Cluster):
    """A cluster that reports the status of its stage."""

    target: FakeLab

    def __init__(self, stage):
        super().__init__(stage.lab, stage.timeline)
        self._stage = stage

    def status(self):
        self._stage.call("cluster status")
        return self._stage.status


class FakeClient:
    """A guest's client that is answered at once."""

    def __init__(self, guest, stage):
        self.guest, self._stage = stage.plan.guests[guest], stage

    def __str__(self):
        return f"client of {self.guest.name}"

    def wait_until_answered(self):
        self._stage.call(f"{self.guest.name} answered")


class FakeObserver:
    """An observer that records its calls."""

    def __init__(self, name, stage):
        self.name, self.watching, self.needs = name, OBSERVERS[name], Needs()
        self.of = {guest: FakeClient(guest, stage) for guest in stage.plan.guests}
        """Each guest's client. Only the real HTTP probe has it."""
        self.readers = []
        self._stage = stage

    def start(self):
        self._stage.call(f"{self.name} start")

    def before_fault(self):
        self._stage.call(f"{self.name} before_fault")

    def stop(self):
        self._stage.call(f"{self.name} stop")

    def collect(self):
        self._stage.call(f"{self.name} collect")


def fake_observers(stage, monkeypatch):
    """Give every trial fake observers and the stage's clock."""

    def replace(of, name):
        def make(_, timeline, **given):
            assert timeline is stage.timeline
            stage.given[name] = given
            return FakeObserver(name, stage)

        monkeypatch.setattr(f"quorate.observe.observation.{of}", make)

    for of, name in CLASSES.items():
        replace(of, name)
    monkeypatch.setattr("quorate.lab_time.time", stage.clock)
