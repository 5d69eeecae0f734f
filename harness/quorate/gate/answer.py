"""What the gate answers."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from quorate.compare.answer import ANSWERS, how_to_accept, last_screen, whose_acceptance
from quorate.compare.comparison import Comparison
from quorate.errors import Exit
from quorate.gate.words import SO_FAR
from quorate.runs.rows import answer


@dataclass(frozen=True)
class Answer:
    """The rows and the tests of a change."""

    comparison: Comparison
    remarks: Sequence[str] = ()
    """What the tests cannot tell, or why none ran."""
    page: Path | None = None
    """The stored page. A gate that only lists its tests stores none."""
    is_final: bool = True
    """False for a list of tests that have not run yet."""
    ending: int | None = None
    """The exit status of what has ended the gate early: an interrupt, or a lab that failed."""

    @property
    def status(self) -> int:
        """The exit status. It is 0 for a list of tests."""
        return self.ending or (answer(self.comparison.rows) if self.is_final else Exit.OK)

    @property
    def last_line(self) -> str:
        """The answer in words."""
        status = answer(self.comparison.rows)
        return ANSWERS[status] if self.is_final else SO_FAR[status]

    def last_screen(self) -> Iterator[str]:
        """Yield the lines for a terminal."""
        if self.is_final:
            yield from ("", *last_screen(self.comparison), *self.remarks)
        else:
            yield from (*self.remarks, *last_screen(self.comparison))
        if self.page:
            yield f"stored: {self.page} and .json"
        yield from how_to_accept(self.comparison.rows)
        if self.is_final:
            yield from whose_acceptance(self.comparison.rows)
        yield self.last_line
