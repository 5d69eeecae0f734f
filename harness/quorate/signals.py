"""SIGTERM and SIGHUP end a run as Ctrl-C does, so that it leaves its results."""

import io
import signal
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from _typeshed import ReadableBuffer

USUAL: dict[signal.Signals, Any] = {
    signal.SIGINT: signal.default_int_handler,
    signal.SIGTERM: signal.SIG_DFL,
    signal.SIGHUP: signal.SIG_DFL,
}
"""The signals that interrupt, with the handlers that Python gives them."""

_received: list[signal.Signals] = []


@contextmanager
def signals_interrupt() -> Iterator[None]:
    """Raise KeyboardInterrupt at the first signal, and afterwards only at a further Ctrl-C.

    Other signals come twice, and must not break the cleanup: `timeout` repeats its signal, make
    passes its own on, and CI sends SIGTERM after SIGINT. A signal that is ignored, as under nohup,
    or that has another handler, stays as it is.
    """
    is_main = threading.current_thread() is threading.main_thread()
    taken = [number for number in USUAL if is_main and signal.getsignal(number) is USUAL[number]]
    is_outermost = bool(taken) and _interrupt not in map(signal.getsignal, USUAL)
    for number in taken:
        signal.signal(number, _interrupt)
    try:
        yield
    finally:
        for number in taken:
            signal.signal(number, USUAL[number])
        if is_outermost:
            _received.clear()


def received() -> signal.Signals | None:
    """Return the signal that has interrupted the body of `signals_interrupt`, or None."""
    return _received[0] if _received else None


def raise_if_received() -> None:
    """Raise KeyboardInterrupt again, in case that other code has caught it."""
    if _received:
        raise KeyboardInterrupt


def _interrupt(number: int, _: object) -> None:
    """Note the signal `number`, and raise KeyboardInterrupt if it is the first, or Ctrl-C."""
    _received.append(signal.Signals(number))
    if len(_received) == 1 or number == signal.SIGINT:
        raise KeyboardInterrupt


class _Screen(io.FileIO):
    def write(self, data: ReadableBuffer, /) -> int:
        """Write `data`, and count it as written even if the terminal or reader has gone."""
        try:
            return super().write(data)
        except OSError:
            return memoryview(data).nbytes


def lasting_screen(descriptor: int) -> io.TextIOWrapper:
    """Return a text stream on `descriptor` that drops its text if the reader has gone."""
    buffer = io.BufferedWriter(_Screen(descriptor, "w"))
    return io.TextIOWrapper(buffer, errors="replace", line_buffering=True)


@contextmanager
def own_timeout(factor: float) -> Iterator[None]:
    """Give the body `factor` times the test's remaining timeout, and restore that afterwards.

    pytest-timeout counts a session's fixtures against its first test, by the timer of SIGALRM.
    """
    left_s, _ = signal.getitimer(signal.ITIMER_REAL)
    signal.setitimer(signal.ITIMER_REAL, factor * left_s)
    try:
        yield
    finally:
        signal.setitimer(signal.ITIMER_REAL, left_s)
