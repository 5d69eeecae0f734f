"""How `test`, `gate` and `night` start pytest, and what other commands take from the project."""

import os
from collections.abc import Iterator, Sequence
from itertools import pairwise
from pathlib import Path
from typing import NamedTuple

from quorate.paths import INI, project_at
from quorate.project.folder import home_of, shipped_name
from quorate.project.options import options_of, parse_options

PLUGINS = ("-p", "quorate.pytest_plugin.plugin", "-p", "quorate.pytest_plugin.named_tests")
"""With the first one named, each test may start the lab."""
NO_TEST_FOLLOWS = ("-k", "-m", "--junitxml", "--junit-xml", "--ignore", "--deselect", "--alluredir")


class Launch(NamedTuple):
    """A start of pytest."""

    arguments: list[str]
    home: Path
    """The project, or else the working folder."""

    @property
    def reports(self) -> Path:
        """The folder in which pytest will store its runs."""
        return self.home / "reports"


def launch(words: Sequence[str]) -> Launch:
    """Return pytest's arguments and the project's folder for the user's command line `words`."""
    options = parse_options(words)
    tests = [*_named_tests(options.others)] or [Path.cwd()]
    home = home_of(Path.cwd(), Path(os.path.commonpath(tests)))
    in_project = project_at(home) and all(path.is_relative_to(home) for path in tests)
    ini = [f"--config-file={home / INI}"] if in_project else []
    return Launch([*PLUGINS, *ini, *options.words], home)


def _named_tests(words: Sequence[str]) -> Iterator[Path]:
    """Yield the files and folders of the user's tests among `words`."""
    for before, word in pairwise(["", *words]):
        path = Path(os.path.normpath(Path.cwd() / word.partition("::")[0]))
        if before not in NO_TEST_FOLLOWS and os.path.lexists(path) and not shipped_name(path):
            yield path


def lab_defaults() -> dict[str, object]:
    """Return the lab and plan options of the project's pytest.ini, as defaults for commands.

    The keys are the parameters of `quorate up` and its neighbours.
    """
    values = options_of(project_at(Path.cwd())).values
    single = {"plan": "plan", "lab": "lab", "lab-dir": "lab_dir"}
    repeated = {"profile": "profile", "set": "setting"}
    return {
        **{key: values(name)[-1] for name, key in single.items() if values(name)},
        **{key: values(name) for name, key in repeated.items() if values(name)},
    }
