"""Progress of long steps: shown on the terminal, and written to the run's log."""

import json
import logging
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from math import ceil
from pathlib import Path
from textwrap import shorten

from rich.console import Console
from rich.markup import escape
from rich.progress import Progress, ProgressColumn, SpinnerColumn, Task, TaskID, TextColumn
from rich.text import Text

log = logging.getLogger("quorate")
BEAT_S = 50.0
"""Real seconds between two lines that say what goes on."""
WIDTH = 60
"""For what is awaited."""


def minutes(seconds: float) -> str:
    """Return `seconds` as a text such as "3 min", rounded up to at least one minute."""
    return f"{max(1, ceil(seconds / 60))} min"


@dataclass(eq=False)
class Awaited:
    """A wait that is under way."""

    verb: str
    sentence: str
    left_s: Callable[[], float]
    """Returns the real seconds until its limit."""
    missing: Sequence[str] = ()

    def __str__(self) -> str:
        first, *others = self.missing or [self.sentence]
        what = shorten(first, WIDTH, placeholder=" …")
        if others:
            what += f", and {len(others)} more"
        verb = self.verb if first == self.sentence else "still missing:"
        return f"{verb} {what} (timeout in {minutes(self.left_s())})"


class _ElapsedColumn(ProgressColumn):
    """Elapsed seconds of a step, and the seconds that it took the last time."""

    def render(self, task: Task) -> Text:
        usual = f" of about {task.total:.0f}" if task.total else ""
        return Text(f"{task.elapsed or 0.0:.0f}{usual} s", style="dim")


class Reporter:
    """Shows a line for each running step, and prints a permanent line when it ends."""

    def __init__(self, console: Console | None = None) -> None:
        self.console = console or Console(stderr=True, highlight=False)
        self.on_new_line: Callable[[], None] = lambda: None
        """Called before a new line. pytest sets it, because it may have written half a line."""
        self.prefix = ""
        """Before each line, to tell several processes apart."""
        self.has_beat = False
        """Whether a run of tests prints `doing` now and then, so that no step has to."""
        self._doing: list[Awaited | str] = []
        self._lengths_file: Path | None = None
        self._lock = threading.Lock()
        self._open = 0
        self._live: Progress | None = None
        self._numbers: Iterator[str] = iter(())

    def remember_in(self, file: Path) -> None:
        """Store the steps' lengths in a file, so that the next run can show the usual length."""
        self._lengths_file = file

    def say(self, text: str) -> None:
        """Print a notice on a line of its own, and write it to the log."""
        log.info("%s", text)
        self.on_new_line()
        self.console.print(self.prefix + text, markup=False, soft_wrap=True)

    @property
    def doing(self) -> str:
        """The name of the latest wait or step that is still under way, or ""."""
        latest = self._doing[-1:]  # another thread may end its step meanwhile
        return str(latest[0]) if latest else ""

    @contextmanager
    def awaiting(self, awaited: Awaited) -> Iterator[Awaited]:
        """Show `awaited` as the current activity during the body, if this is the main thread.

        The waits of observers are in other threads.
        """
        doing = self._doing if threading.current_thread() is threading.main_thread() else []
        doing.append(awaited)
        try:
            yield awaited
        finally:
            doing.remove(awaited)

    @contextmanager
    def counting(self, total: int) -> Iterator[None]:
        """Number the next steps, as `[3/14]`. A step within another one gets no number."""
        self._numbers = (f"[{number}/{total}] " for number in range(1, total + 1))
        try:
            yield
        finally:
            self._numbers = iter(())

    @contextmanager
    def step(self, title: str) -> Iterator[None]:
        """Show `title` while the context's body runs, and its length afterwards.

        Steps may overlap.
        """
        start = time.monotonic()
        log.info("%s: begins", title)
        self.on_new_line()
        task, shown = self._show(title)
        ended = threading.Event()
        self._doing.append(shown)
        if not (self.console.is_terminal or self.has_beat):
            threading.Thread(target=self._beat, args=(shown, ended), daemon=True).start()
        try:
            yield
            self._remember(title, time.monotonic() - start)
        finally:
            ended.set()
            self._doing.remove(shown)
            self._hide(task)
            seconds = time.monotonic() - start
            log.info("%s: %.1f s", title, seconds)
            self.on_new_line()
            self.console.print(f"[dim]{escape(self.prefix + shown)}: {seconds:.1f} s[/dim]")

    def _beat(self, shown: str, ended: threading.Event) -> None:
        """Print now and then that the step `shown` still runs, until `ended` is set.

        This is for output that is no terminal.
        """
        start = time.monotonic()
        while not ended.wait(BEAT_S):
            self.on_new_line()
            text = f"{self.prefix}{shown}: for {time.monotonic() - start:.0f} s"
            self.console.print(text, markup=False, soft_wrap=True)

    def _show(self, title: str) -> tuple[TaskID, str]:
        """Start the live line of the step `title`, and return its task and its numbered title."""
        with self._lock:
            if self._live is None:
                columns = (SpinnerColumn(), TextColumn("{task.description}"), _ElapsedColumn())
                silent = not self.console.is_terminal  # elsewhere only the line at the step's end
                self._live = Progress(
                    *columns, console=self.console, transient=True, disable=silent
                )
                self._live.start()
            shown = title if self._open else next(self._numbers, "") + title
            self._open += 1
            return self._live.add_task(escape(shown), total=self._lengths().get(title)), shown

    def _hide(self, task: TaskID) -> None:
        """Remove the live line of `task`, and end the display if it was the last one."""
        with self._lock:
            assert self._live is not None
            self._live.remove_task(task)
            self._open -= 1
            if not self._open:
                self._live.stop()
                self._live = None

    def _lengths(self) -> dict[str, float]:
        """Return the stored lengths in seconds by title. A missing or damaged file has none."""
        try:
            return dict(json.loads(self._lengths_file.read_text())) if self._lengths_file else {}
        except OSError, ValueError, TypeError:
            return {}

    def _remember(self, title: str, seconds: float) -> None:
        """Store that the step `title` took `seconds`, for the next run's display."""
        with self._lock, suppress(OSError):  # a full disk must not fail the step
            if self._lengths_file:
                lengths = self._lengths() | {title: round(seconds, 1)}
                self._lengths_file.write_text(json.dumps(lengths, indent=1))


reporter = Reporter()
