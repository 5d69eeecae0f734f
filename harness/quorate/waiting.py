"""The wait loop of the harness."""

from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager
from datetime import timedelta

from quorate import lab_time
from quorate.errors import ClusterError, Unmet
from quorate.progress import Awaited, reporter

Pause = Callable[[float], None]
"""Waits between two observations, for at most so many seconds."""


class Timeout(ClusterError):
    """A wait ended without success. The message has the time waited and the last observation.

    It counts as the cluster's failure unless the caller knows that the lab is to blame.
    """


class Impossible(ClusterError):
    """A wait ended early, because success has become impossible or would come too late."""


def observations[T](
    observe: Callable[[], T], *, within: timedelta, every: timedelta, pause: Pause | None = None
) -> Iterator[T]:
    """Yield what `observe` returns, until one observation has begun at the limit or after it.

    So there is at least one, and one slow observation before the limit is not the last.
    """
    end_s = lab_time.now_s() + within.total_seconds()
    while True:
        late = lab_time.now_s() >= end_s
        yield observe()
        if late:
            return
        left_s = max(end_s - lab_time.now_s(), 0)
        (pause or lab_time.sleep)(min(every.total_seconds(), left_s))


def awaiting(verb: str, sentence: str, within: timedelta) -> AbstractContextManager[Awaited]:
    """Name a wait in the lines of progress, while the body of the context runs."""
    end_s = lab_time.now_s() + within.total_seconds()

    def left_s() -> float:
        """Return about how many seconds of this machine are left of the wait."""
        return (end_s - lab_time.now_s()) / lab_time.source().working_rate

    return reporter.awaiting(Awaited(verb, sentence, left_s))


def wait_for[T](
    sentence: str,
    observe: Callable[[], T],
    met: Callable[[T], bool],
    *,
    within: timedelta,
    every: timedelta = timedelta(seconds=1),
    impossible: Callable[[T], str | None] = lambda _: None,
    lacking: Callable[[T], Sequence[str]] = lambda _: (),
    pause: Pause | None = None,
) -> T:
    """Call `observe` until `met` accepts the result, and return that result.

    `lacking` names the parts that are still missing, for the message.

    Raises:
        Impossible: as soon as `impossible` returns a reason.
        Timeout: after `within`.
    """
    start_s = lab_time.now_s()
    reason = None
    with awaiting("waiting until", sentence, within) as awaited:
        for view in observations(observe, within=within, every=every, pause=pause):
            if met(view):
                return view
            if reason := impossible(view):
                break
            awaited.missing = lacking(view)
    waited_s = lab_time.now_s() - start_s
    late = f"not in {waited_s:.0f} s: {sentence}{missing(sentence, lacking(view))}"
    error: ClusterError = Timeout(f"{late}; last seen: {view}")
    if reason:
        error = Impossible(f"{late}; the wait was given up: {reason}; last seen: {view}")
    error.waited_s = waited_s
    error.unmet = Unmet(sentence, tuple(lacking(view)), waited_s, reason or "")
    raise error


def missing(sentence: str, parts: Sequence[str]) -> str:
    """Return the missing parts as the next part of a message; "" if the sentence says it all."""
    return "" if list(parts) in ([], [sentence]) else f"; missing: {', '.join(parts)}"


def wait_until(
    sentence: str,
    met: Callable[[], bool],
    *,
    within: timedelta = timedelta(seconds=60),
    every: timedelta = timedelta(seconds=0.5),
) -> None:
    """Wait until `met` returns True. Like `wait_for`, for a fact without a state to show."""
    wait_for(sentence, met, bool, within=within, every=every)
