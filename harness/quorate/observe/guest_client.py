"""A guest as its clients see it: what it must keep in a test, and whether it answers."""

from collections.abc import Callable, Iterable
from datetime import timedelta
from typing import Protocol

from quorate import lab_time
from quorate.errors import Invalid, Unsupported
from quorate.judge.guest_limits import GuestObjective
from quorate.observe.observer import wait_while_observed
from quorate.observe.pace import PROBE_PERIOD
from quorate.plan.elements import Guest
from quorate.record.events import Event, OutageObjective, Read
from quorate.record.events.client import ServiceRead
from quorate.record.timeline import Timeline
from quorate.services.catalogue import clients_of
from quorate.waiting import Timeout

SLACK = timedelta(seconds=10)
"""How much later than expected the probe may send a request."""


class Objective(Protocol):
    """Limits that a guest must meet in a test. The judge checks them."""

    def events_for(self, guest: str) -> Iterable[Event]:
        """Return the events that record this objective's limits for `guest`."""


class GuestClient:
    """One guest, as its clients see it. The fixtures `probe` and `bystander` are two.

    Example:
        probe.require(objectives.power_cut.hit)
        with inject(PowerOff(victim)):
            probe.wait_until_answered()
    """

    def __init__(self, guest: Guest, timeline: Timeline, *, patience: timedelta) -> None:
        self.guest = guest
        self.probed = "over HTTP"
        """How it is asked, for messages."""
        self.hopeless: Callable[[], str | None] = lambda: None
        """Returns why a wait for an answer can end early."""
        self._timeline = timeline
        self._patience = patience
        self._latest: Read | None = None
        self._answered: Read | None = None
        self._services: dict[str, ServiceRead | None] = {c.name: None for c in clients_of(guest)}

    def note(self, sample: Read) -> None:
        """Note a request and its result. Requests may end out of order."""
        self._timeline.note(sample)
        if self._latest is None or sample.at_s > self._latest.at_s:
            self._latest = sample
        if sample.answered_s is not None and not self.was_answered(since_s=sample.at_s):
            self._answered = sample

    def note_service(self, sample: ServiceRead) -> None:
        """Note a read of one of the guest's other services."""
        self._services[sample.service] = self._timeline.note(sample)

    def was_answered(self, *, since_s: float = 0.0) -> bool:
        """Return whether the guest answered a request that was sent at that moment or later."""
        return self._answered is not None and self._answered.at_s >= since_s

    def require(self, *objectives: Objective, from_now: bool = False) -> None:
        """Require that the guest meets objectives. The judge checks them over the whole test.

        With `from_now`, the limits for outages hold from now until the next such call.

        Example:
            probe.require(objectives.power_cut.hit)
        """
        for objective in objectives:
            limits = objective
            if self.guest.image and isinstance(objective, GuestObjective):
                limits = objective.of_own_vm(self.guest.restart_s)
            for event in limits.events_for(self.guest.name):
                staged = from_now and isinstance(event, OutageObjective)
                self._timeline.note(
                    event.model_copy(update={"from_now": True}) if staged else event
                )

    def wait_until_answered(self, *, within: timedelta | None = None) -> None:
        """Wait until each service of the guest answers a request that is sent from now on.

        The default of `within` is that of the acceleration (`Timings.patience`).

        Example:
            with inject(PowerOff(victim)):
                probe.wait_until_answered()

        Raises:
            Timeout: states since when the guest has not answered, and the last problem.
            Invalid: the probe has ended.
        """
        begin_s = lab_time.now_s()
        wait_while_observed(
            f"{self.guest} answers {self.probed}",
            self._state,
            lambda _: self.was_answered(since_s=begin_s),
            timeline=self._timeline,
            within=within or self._patience,
            every=PROBE_PERIOD,
            impossible=self.hopeless,
        )
        if self._services:
            waited = timedelta(seconds=lab_time.now_s() - begin_s)
            wait_while_observed(
                f"each service of {self.guest} answers",
                lambda: self._silent_since(begin_s),
                lambda silent: not silent,
                timeline=self._timeline,
                within=(within or self._patience) - waited,
                every=PROBE_PERIOD,
                impossible=self.hopeless,
            )

    def wait_while_asking(self, length: timedelta) -> None:
        """Wait for that long while the probe keeps sending requests, whatever the answers.

        Example:
            with inject(FullFilesystem(victim, "/var")):
                probe.wait_while_asking(timedelta(seconds=60))

        Raises:
            Invalid: the probe has ended.
        """
        end_s = lab_time.now_s() + length.total_seconds()
        try:
            wait_while_observed(
                f"{self.guest} gets requests for {length.total_seconds():.0f} s",
                self._state,
                lambda _: self._latest is not None and self._latest.at_s >= end_s,
                timeline=self._timeline,
                within=length + SLACK,
                every=PROBE_PERIOD,
            )
        except Timeout as error:
            raise Invalid(f"no honest test: {error}") from None

    def _silent_since(self, since_s: float) -> str:
        """Return the services whose latest read failed or is older, each with its problem."""
        return ", ".join(
            f"{name}: {(read and read.problem) or 'no answer yet'}"
            for name, read in self._services.items()
            if read is None or read.problem or read.at_s < since_s
        )

    def _state(self) -> str:
        """Return since when the guest has not answered, and the last problem."""
        since_s = self._answered.answered_s if self._answered else None
        problem = (self._latest and self._latest.problem) or "none"
        if since_s is None:
            return f"no answer so far; last problem: {problem}"
        length_s = lab_time.now_s() - since_s
        return f"no answer since {since_s:.1f} s, for {length_s:.1f} s; last problem: {problem}"


class SeveralClients:
    """Stands for the client of a bystander where other data nodes run several guests.

    Limits and waits are for each of them. All else is that of the first.
    """

    def __init__(self, clients: list[GuestClient]) -> None:
        self._clients = clients

    def require(self, *objectives: Objective, from_now: bool = False) -> None:
        """Require `objectives` of each guest."""
        for client in self._clients:
            client.require(*objectives, from_now=from_now)

    def wait_until_answered(self, *, within: timedelta | None = None) -> None:
        """Wait until each guest answers."""
        for client in self._clients:
            client.wait_until_answered(within=within)

    def __getattr__(self, name: str) -> object:
        if name.startswith("_"):
            raise AttributeError(name)
        return getattr(self._clients[0], name)


class NoClient:
    """Stands for the client of a bystander where the other data node runs no guest."""

    def __init__(self, neighbour: GuestClient | None = None) -> None:
        """`neighbour` is that of a guest on the same node. No limit of a bystander holds for it."""
        self._neighbour = neighbour

    def require(self, *objectives: Objective, from_now: bool = False) -> None:
        """Require `objectives` of the neighbouring guest, but not those of a bystander."""
        for objective in objectives:
            spared = getattr(objective, "name", "").endswith((".bystander", "unaffected"))
            if self._neighbour and not spared:
                self._neighbour.require(objective, from_now=from_now)

    def wait_until_answered(self, *, within: timedelta | None = None) -> None:
        """Wait until the neighbouring guest answers, if there is one."""
        if self._neighbour:
            self._neighbour.wait_until_answered(within=within)

    def __getattr__(self, name: str) -> object:
        if name.startswith("_"):
            raise AttributeError(name)
        if self._neighbour is None:
            raise Unsupported(f"bystander.{name} needs a second guest; add one to the plan")
        return getattr(self._neighbour, name)
