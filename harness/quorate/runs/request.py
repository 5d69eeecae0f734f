"""What `quorate gate` or `night` asks of one process of pytest, beside the user's options."""

import json
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import asdict, dataclass, field
from pathlib import Path
from tempfile import NamedTemporaryFile

from quorate.files import write_text

FILE = "request.json"
CHOSEN = "quorate.pytest_plugin.chosen"
"""The plugin that keeps the chosen tests."""


def is_of_gate(run: Path) -> bool:
    """Return whether a gate has started the run in the folder `run`."""
    return (run / FILE).exists()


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
    run: str = ""
    """The folder of the run, if a gate reads the results there while they come."""
    seconds: Mapping[str, float] = field(default_factory=dict)
    """How long the gate has said that each chosen test takes."""
    label: str = ""
    """What stands before each line of progress, while the labs of both sides run at once."""
    later_s: float = 0
    """How long the gate is likely to go on after this process."""

    @contextmanager
    def passed(self) -> Iterator[list[str]]:
        """Write the request as a JSON file, and yield the arguments of pytest that name it."""
        with NamedTemporaryFile("w", prefix="quorate-request-", suffix=".json") as file:
            json.dump(asdict(self), file)
            file.flush()
            yield self._arguments(Path(file.name))

    def written_into(self, run: Path) -> list[str]:
        """Write the request into the folder `run`, and return the arguments that name it."""
        write_text(run / FILE, json.dumps(asdict(self), indent=1) + "\n")
        return self._arguments(run / FILE)

    def _arguments(self, file: Path) -> list[str]:
        """Return the arguments of pytest that make it follow the request in `file`."""
        plugins = ["-p", CHOSEN] if self.chosen else []
        return [*plugins, f"--quorate-request={file}"]
