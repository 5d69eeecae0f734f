"""A search on the lab that pytest's options name. Each schedule is a run of pytest."""

import hashlib
import random
import shlex
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from pathlib import Path

import pytest

from quorate.errors import Exit, LabError
from quorate.explore.coverage import coverage
from quorate.explore.search import Search
from quorate.explore.store import Result, Store
from quorate.judge.judgement import Verdict
from quorate.lab.capsule import Capsule
from quorate.project.launch import PLUGINS, Launch
from quorate.pytest_plugin.options import OPTIONS, destination
from quorate.pytest_plugin.settings import settings, sides
from quorate.record.events import FaultStep
from quorate.record.timeline import Damaged, read
from quorate.report.ending import leading
from quorate.report.joined import counted_verdicts
from quorate.runs.pytest_process import JUDGED, Ended, run_module
from quorate.runs.run_folder import runs
from quorate.runs.store import TIMELINE, judged_tests, read_verdict

FOR_SUITES = ("shard", "shard-by", "repeat", "confirm", "fail-on-new-lines")
"""Options without a meaning for a schedule."""
ONLY_OPTIONS = ("-qq", "--assert=plain", "--pyargs")
"""With --pyargs, nobody looks for tests before the collection."""
UNNEEDED = ("-pno:cacheprovider", "-pno:unraisableexception")
ONE_RUN = ("-o", "addopts=", "-p", "no:quorate.pytest_plugin.reruns", "--quorate-keep-lab")
"""An invalid schedule is not repeated: the next one is worth more."""


class Exploration:
    """The cluster that the options and the project name, and the search on it."""

    def __init__(self, start: Launch, say: Callable[[str], None]) -> None:
        """Let pytest read the options, as for any test. `say` prints a text for the user.

        Raises:
            Ended: an option has a mistake, which pytest has printed.
        """
        self._reports, self._say = start.reports, say
        status = pytest.main([*start.arguments, *ONLY_OPTIONS, *UNNEEDED], plugins=[self])
        if not hasattr(self, "config"):
            raise Ended(status)
        self._settings = settings(self.config)
        self._options = [*_lab_options(self.config)]

    @pytest.hookimpl(trylast=True)
    def pytest_configure(self, config: pytest.Config) -> None:
        """Refuse an existing cluster, before anything connects to it."""
        if settings(config).inventory:
            raise pytest.UsageError("--inventory: only a lab is explored; see `quorate twin`")

    @pytest.hookimpl(tryfirst=True)
    def pytest_collection(self, session: pytest.Session) -> bool:
        """Remember pytest's configuration from `session`, and stop pytest from collecting."""
        self.config = session.config
        return True

    def run(
        self, seed: int, seconds: float, *, more: Sequence[str] = (), end_s: float | None = None
    ) -> tuple[int, list[str]]:
        """Run random schedules for `seconds`, and return the exit status and summary lines.

        `more` are further options for pytest. At the time `end_s`, a run is interrupted.
        """
        store, capsule = self._store(), Capsule(self._settings.state)
        stays_up = self._settings.keep_lab or capsule.running
        search = Search(
            store, lambda file: self._test(file, more, end_s), time.monotonic() + seconds
        )
        self._say(f"Seed {seed}. Schedules are stored in {store.folder}")
        status = 0
        try:
            search.run(seed)
        except Ended as ended:
            status = 0 if ended.status == Exit.OUT_OF_TIME else ended.status
        except KeyboardInterrupt:
            status = Exit.INTERRUPTED
        finally:
            if not stays_up and capsule.running:
                with self._settings.state.lock():
                    capsule.stop()
        self._say("\n".join(["", *coverage(store.plan.topology, store.covered()), ""]))
        return status or _status(search), [*self._summary(search, store, seed)]

    def _store(self) -> Store:
        """Return the store of this cluster's schedules. Another clock rate has the same one."""
        changes, plan = sides(self.config).changes, sides(self.config).changed
        parts = [plan.model_dump_json(exclude={"clock_rate"})]
        parts += (change.model_dump_json() for change in changes)
        name = hashlib.sha256("".join(parts).encode()).hexdigest()[:8]
        return Store(self._reports / "explore" / name, plan)

    def _test(self, file: Path, more: Sequence[str], end_s: float | None) -> Result:
        """Run the test in `file` with pytest and the options `more`, and return its result."""
        earlier = {*runs(self._reports)}
        words = [*PLUGINS, *ONE_RUN, "-qq", "--tb=no", "-rEs", *more, *self._options, str(file)]
        status = run_module("pytest", words, within_s=end_s and end_s - time.time())
        if status not in JUDGED:
            raise Ended(status)
        for run in {*runs(self._reports)} - earlier:
            for test, folder in judged_tests(run).items():
                if file.name in test:
                    return _result(folder)
        raise LabError(f"{file}: gave no verdict; to see why, run it with `quorate test`")

    def _summary(self, search: Search, store: Store, seed: int) -> Iterator[str]:
        """Yield each failure of `search` with its command to repeat it, then the counts."""
        for file, (steps, *lines) in search.failures.items():
            command = shlex.join(["quorate", "test", str(file), *self._options])
            yield f"FAIL {steps}"
            yield from (f"  {line}" for line in (*lines, command.replace(" --quorate-", " --")))
        counts = counted_verdicts(search.verdicts, Verdict)
        goes_on = any(entry.unfinished for entry in store.entries.values())
        more = " The same command finishes the last one." if goes_on else ""
        yield f"Schedules with seed {seed}: {counts}.{more}"


def new_seed() -> int:
    """Return a random seed that is easy to type."""
    return random.randrange(100_000)


def _lab_options(config: pytest.Config) -> Iterator[str]:
    """Yield Quorate's options, both from the command line and from pytest.ini."""
    for name in OPTIONS:
        if name in FOR_SUITES:
            continue
        given = config.getoption(destination(name), None)
        values = given if isinstance(given, list) else [given]
        for value in filter(None, values):
            yield f"--quorate-{name}" if value is True else f"--quorate-{name}={value}"


def _result(folder: Path) -> Result:
    """Return the result of a schedule from the verdict and the record in its test's `folder`."""
    judged, injected = read_verdict(folder), 0
    with suppress(Damaged):  # then the verdict is invalid, and says why
        injected = sum(event.step == "bites" for event in read(folder / TIMELINE).of(FaultStep))
    return Result(
        verdict=judged.verdict,
        injected=injected,
        broken=sorted({finding.rule.partition(".")[0] for finding in judged.broken}),
        statement=leading(judged, folder),
        folder=str(folder),
    )


def _status(search: Search) -> Exit:
    """Return the exit status for the verdicts of `search`; OUT_OF_TIME if it has none."""
    if search.failures:
        return Exit.FAILED
    if search.verdicts[Verdict.INVALID]:
        return Exit.INVALID
    return Exit.OK if search.verdicts else Exit.OUT_OF_TIME
