"""The files of a user's project that a test depends on, as one digest.

These are the test's own file, each conftest.py above it, the project's modules that they import,
and the project's files and folders that they name in a string.
"""

import ast
import hashlib
import os
from collections.abc import Collection, Iterator
from pathlib import Path

import pytest

from quorate.project.folder import shipped_name
from quorate.pytest_plugin.use import home

LARGEST_READ = 2**20
"""Bytes. Of a larger file, such as a disk image, only the size and the time of change count."""
WRITTEN_BY_RUNS = {"reports", "results", "__pycache__"}
"""Folders that change with each run."""


def source_digest(item: pytest.Item) -> str:
    """Return the digest of the project's files that can change the result of the test `item`.

    A shipped test does not depend on the project's fixtures that it does not use. So the repair of
    such a fixture costs none of its results.
    """
    project, is_shipped = home(item.config), bool(shipped_name(item.path))
    folders = [project] if is_shipped else [*item.path.parents]
    conftests = [folder / "conftest.py" for folder in folders if folder.is_relative_to(project)]
    waiting = [file for file in conftests if file.is_file()]
    if not is_shipped:
        waiting.append(item.path)
    digests: dict[Path, str] = {}
    while waiting:
        file = waiting.pop()
        if file in digests:
            continue
        module = _parsed(file)
        if module and is_shipped and file in conftests:
            module = _without_unused_fixtures(module, getattr(item, "fixturenames", ()))
        digests[file] = _digest_of_code(module) if module else _digest_of_data(file)
        waiting += _named_files(module, [file.parent, project], project) if module else ()
    return hashlib.sha256("".join(sorted(digests.values())).encode()).hexdigest()


def _parsed(file: Path) -> ast.Module | None:
    """Return the code in `file`, or None if it is no Python."""
    try:
        return ast.parse(file.read_bytes()) if file.suffix == ".py" else None
    except OSError, SyntaxError, ValueError:
        return None


def _without_unused_fixtures(conftest: ast.Module, used: Collection[str]) -> ast.Module:
    """Return `conftest` without each plain `@pytest.fixture` whose name is not in `used`."""

    def is_unused(statement: ast.stmt) -> bool:
        """Return whether `statement` defines a plain fixture whose name is not used."""
        if not isinstance(statement, ast.FunctionDef) or statement.name in used:
            return False
        decorators = [ast.unparse(decorator) for decorator in statement.decorator_list]
        return decorators in (["pytest.fixture"], ["pytest.fixture()"])

    return ast.Module([statement for statement in conftest.body if not is_unused(statement)], [])


def _digest_of_code(module: ast.Module) -> str:
    """Return a digest of `module` that no comment and no layout changes."""
    return hashlib.sha256(ast.dump(module).encode()).hexdigest()


def _digest_of_data(file: Path) -> str:
    """Return the SHA-256 of `file`; for a large one, its size and time of change."""
    try:
        status = file.stat()
        if status.st_size > LARGEST_READ:
            return f"{status.st_size} {status.st_mtime_ns}"
        return hashlib.sha256(file.read_bytes()).hexdigest()
    except OSError:
        return "unreadable"


def _named_files(module: ast.Module, folders: list[Path], project: Path) -> Iterator[Path]:
    """Yield the files of `project` that `module` imports or names, relative to one of `folders`."""
    places = {
        Path(os.path.normpath(folder / name)) for name in _names(module) for folder in folders
    }
    for place in places:
        is_own = place.is_relative_to(project) and place not in folders and not shipped_name(place)
        if is_own and _is_input(place, project) and place.exists():
            files = place.rglob("*") if place.is_dir() else [place]
            yield from (file for file in files if file.is_file() and _is_input(file, project))


def _names(module: ast.Module) -> Iterator[str]:
    """Yield each path that an import or a string of `module` may stand for."""
    for node in ast.walk(module):
        if isinstance(node, ast.Import):
            for alias in node.names:
                yield from _paths_of_module(alias.name)
        elif isinstance(node, ast.ImportFrom):
            above = "../" * max(node.level - 1, 0)
            for alias in node.names:
                dotted = f"{node.module}.{alias.name}" if node.module else alias.name
                yield from (above + path for path in _paths_of_module(dotted))
        elif isinstance(node, ast.Constant) and isinstance(node.value, str):
            yield node.value
            if node.value.replace(".", "_").isidentifier():  # as in `pytest_plugins`
                yield from _paths_of_module(node.value)


def _paths_of_module(dotted: str) -> Iterator[str]:
    """Yield `a.py`, `a/__init__.py`, `a/b.py` and `a/b/__init__.py` for `a.b`."""
    parts = dotted.split(".")
    for count in range(1, len(parts) + 1):
        path = "/".join(parts[:count])
        yield f"{path}.py"
        yield f"{path}/__init__.py"


def _is_input(place: Path, project: Path) -> bool:
    """Return False for what is hidden or written by a run, such as `.lab` and `reports`."""
    names = place.relative_to(project).parts
    return not any(name in WRITTEN_BY_RUNS or name.startswith(".") for name in names)
