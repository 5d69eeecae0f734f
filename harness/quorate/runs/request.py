"""What `quorate gate` or `night` asks of one process of pytest, beside the user's options."""

import json
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import asdict, dataclass
from tempfile import NamedTemporaryFile

CHOSEN = "quorate.pytest_plugin.chosen"
"""The plugin that keeps the chosen tests."""


@dataclass(frozen=True)
class RunRequest:
    """The state that a command passes on. `pytest_plugin/request.py` reads it."""

    chosen: Sequence[str] = ()
    """The ids of the only tests to run, in their order. Outside a checkout they are no paths."""
    once: Sequence[str] = ()
    """The ids of the tests whose failure is not confirmed."""
    limits_of: str = ""
    """Whose timers give the limits: `unchanged`, `changed`, or the file of a plan."""
    kept_plan: str = ""
    """The file of an earlier night's plan. It has the profiles and the settings already."""
    beside_suites: bool = False
    """Whether all suites run beside the user's named files."""
    fixes: str = ""
    """The folder with the steps of `check --fixes` that a test runs."""
    note: str = ""
    """The file into which the run writes the name of its folder."""

    @contextmanager
    def passed(self) -> Iterator[list[str]]:
        """Write the request as a JSON file, and yield the arguments of pytest that name it."""
        with NamedTemporaryFile("w", prefix="quorate-request-", suffix=".json") as file:
            json.dump(asdict(self), file)
            file.flush()
            yield [*(("-p", CHOSEN) if self.chosen else ()), f"--quorate-request={file.name}"]
