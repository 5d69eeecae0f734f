"""What an observer is: it observes from `start` to `stop`, and notes events."""

import threading
from collections.abc import Callable
from datetime import timedelta

from quorate.errors import Invalid, first_line
from quorate.plan.elements import Node
from quorate.record.events import Failure, Watching
from quorate.record.timeline import Timeline
from quorate.target.target import Needs
from quorate.waiting import wait_for


class Observer:
    """One way to observe a cluster under test. CONTRIBUTING.md says how to add one.

    Each method does nothing by default.
    """

    name: str
    watching: Watching
    """Its limits. A longer gap, or a lower rate, makes the test invalid."""
    needs = Needs()

    def start(self) -> None:
        """Begin to observe. Returns when every part was observed once.

        Raises:
            LabError: it cannot observe.
            ClusterError: the cluster does not do what the observation requires.
        """

    def before_fault(self) -> None:
        """Prepare for a fault that is about to be injected. Returns when it is ready.

        Raises:
            ClusterError: the cluster does not do what it must before a fault.
        """

    def before_erasing(self, node: Node) -> None:
        """Note now what `collect` would read from the node's disks, which are about to be lost."""

    def stop(self) -> None:
        """Stop observing. May be called again."""

    def collect(self) -> None:
        """Note, after `stop`, what could not be noted before. Never raises for a broken node."""


def observer_thread(name: str, run: Callable[[], None], timeline: Timeline) -> threading.Thread:
    """Return a thread for an observer. If `run` raises, the test becomes invalid."""

    def guarded() -> None:
        """Call `run`, and note any error as a failure of the lab."""
        try:
            run()
        except BaseException as error:  # noqa: BLE001  any error ends the observation
            reason = f"{name} ended: {type(error).__name__}: {first_line(error)}"
            timeline.note(Failure(reason=reason, blame="lab"))

    return threading.Thread(target=guarded, name=name, daemon=True)


def wait_while_observed[T](
    sentence: str,
    observe: Callable[[], T],
    met: Callable[[T], bool],
    *,
    timeline: Timeline,
    within: timedelta,
    every: timedelta,
    impossible: Callable[[], str | None] = lambda: None,
) -> T:
    """Wait as `wait_for` does, but not longer than all observers run.

    Raises:
        Invalid: an observer has ended. The message names the reason.
        Timeout: after `within`.
    """

    def observe_unless_ended() -> T:
        """Return what `observe` returns, but raise Invalid if the lab has noted a failure."""
        # `Cluster.check` notes a failure of the cluster, after which the test goes on.
        for failure in timeline.of(Failure) if timeline.knows(Failure) else ():
            if failure.blame == "lab":
                raise Invalid(f"no honest test: {failure.reason}")
        return observe()

    return wait_for(
        sentence,
        observe_unless_ended,
        met,
        within=within,
        every=every,
        impossible=lambda _: impossible(),
    )
