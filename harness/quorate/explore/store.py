"""The schedules that were tried on one cluster. Each has a JSON file, written before it runs."""

import hashlib
import json
from collections import Counter
from pathlib import Path

from pydantic import BaseModel, JsonValue

from quorate.errors import InputError
from quorate.explore.choices import Pair
from quorate.explore.step import Moment, Schedule, Step
from quorate.faults.catalogue import read_fault
from quorate.faults.fault import as_json
from quorate.files import write_text
from quorate.judge.judgement import Verdict
from quorate.plan.plan import Plan


class Result(BaseModel):
    """One run of a schedule."""

    verdict: Verdict
    injected: int
    """How many of its steps took effect."""
    broken: list[str] = []
    """The promises, as `I5`."""
    statement: list[str] = []
    folder: str = ""


class Entry(BaseModel):
    """A schedule, and what is known about it."""

    steps: list[tuple[dict[str, JsonValue], Moment | int]]
    pairs: list[Pair] = []
    seed: int | None = None
    """None for a part of another schedule."""
    unfinished: bool = False
    """Whether it was drawn, and has yet to run or to be shortened."""
    results: list[Result] = []

    @property
    def name(self) -> str:
        """Eight hex digits that identify the steps."""
        return hashlib.sha256(json.dumps(self.steps, sort_keys=True).encode()).hexdigest()[:8]


class Store:
    """A folder of entries."""

    def __init__(self, folder: Path, plan: Plan) -> None:
        """Read all entries. Raises InputError for a damaged one."""
        self.folder, self.plan = folder, plan
        folder.mkdir(parents=True, exist_ok=True)
        entries = map(self._read_entry, sorted(folder.glob("schedule_*.json")))
        self.entries = {entry.name: entry for entry in entries}

    def entry_of(self, schedule: Schedule) -> Entry:
        """Return the stored entry for `schedule`, or a new one."""
        new = Entry(steps=[(as_json(step.fault), step.when) for step in schedule])
        return self.entries.setdefault(new.name, new)

    def schedule_of(self, entry: Entry) -> Schedule:
        """Return the steps of an entry."""
        return tuple(Step(read_fault(form, self.plan), when) for form, when in entry.steps)

    def save(self, entry: Entry) -> None:
        """Write `entry` to its JSON file."""
        text = entry.model_dump_json(indent=1)
        write_text(self.folder / f"schedule_{entry.name}.json", f"{text}\n")

    def covered(self) -> Counter[Pair]:
        """Count the pairs of each step that took effect in a valid run."""
        counts = Counter[Pair]()
        for entry in self.entries.values():
            for result in entry.results:
                if result.verdict is not Verdict.INVALID:
                    counts.update(entry.pairs[: result.injected])
        return counts

    def _read_entry(self, file: Path) -> Entry:
        """Return the entry in `file`. Raise InputError if it or one of its faults is damaged."""
        try:
            self.schedule_of(entry := Entry.model_validate_json(file.read_bytes()))
        except ValueError:
            raise InputError(f"{file}: damaged; delete it") from None
        return entry
