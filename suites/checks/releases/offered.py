"""Prints what the checkout in the working folder offers to users, one thing a line.

For a release, save the output as VERSION.txt beside this file. It leaves out what the other lists
have. With `--check`, it prints each listed thing that no longer works.
"""

import ast
import inspect
import io
import re
import sys
import warnings
from contextlib import redirect_stdout
from importlib import import_module
from pathlib import Path
from pkgutil import iter_modules, resolve_name

import pytest
import typer

PACKAGE = "quorate" if Path("harness/quorate").is_dir() else "harness"
OURS = ("quorate", "harness", "fixtures", "suites")
NO_SUITES = {"checks", "selftest", "bench", "installed", "kvm_proof", "peers", "prove"}
SUITES = sorted(
    {f.parent for f in Path("suites").glob("*/test_*") if f.parent.name not in NO_SUITES}
)
IMPORT = re.compile(
    rf"^ *(from (?:{'|'.join(OURS)})\b[\w.]* import (?:\([^)]*\)|[\w, ]+))", re.MULTILINE
)
LABEL = re.compile(r'(\w+)="(?:[^"\\]|\\.)*"')
Parameter = inspect.Parameter


def listed():
    """Return the lines of all releases."""
    files = sorted(Path(__file__).parent.glob("*.txt"))
    return [line for file in files for line in file.read_text().splitlines()]


def imported():
    """Yield the package's names, and what suites, examples and manual import."""
    yield from (f"{PACKAGE}:{name}" for name in import_module(PACKAGE).__all__)
    code = (file for folder in (*SUITES, Path("examples")) for file in folder.rglob("*.py"))
    for file in (*code, Path("README.md"), *Path("docs").rglob("*.md")):
        for statement in ast.parse("\n".join(IMPORT.findall(file.read_text()))).body:
            yield from (f"{statement.module}:{alias.name}" for alias in statement.names)


def find(name):
    """Import a name as a program does. A field without a default gives None."""
    module, _, rest = name.partition(":")
    first, _, member = rest.partition(".")
    thing = getattr(__import__(module, fromlist=[first]), first)
    if member and not hasattr(thing, member):
        if not any(member in inspect.get_annotations(base) for base in thing.__mro__):
            raise AttributeError(f"no attribute {member}")
        return None
    return getattr(thing, member) if member else thing


def is_ours(thing):
    """Return whether Quorate defines this class or function."""
    is_code = inspect.isclass(thing) or inspect.isroutine(thing)
    return is_code and str(getattr(thing, "__module__", "")).startswith(OURS)


def parameters(thing):
    """Yield the parameters: `name=` has a default, and `*name` is only a keyword."""
    if not is_ours(thing) or (inspect.isclass(thing) and issubclass(thing, Exception | str)):
        return
    yield "()"
    for name, given in inspect.signature(thing).parameters.items():
        if given.kind not in (Parameter.VAR_POSITIONAL, Parameter.VAR_KEYWORD):
            keyword = "*" if given.kind is Parameter.KEYWORD_ONLY else ""
            yield f"{keyword}{name}{'' if given.default is Parameter.empty else '='}"


def names():
    """Yield each public name and each member of its class, with their parameters."""
    seen = set()
    for name in sorted({*imported()}):
        thing = find(name)
        yield " ".join(["name", name, *parameters(thing)])
        bases = [base for base in getattr(thing, "__mro__", ()) if is_ours(base)]
        members = {(base, key) for base in bases for key in (*vars(base), *base.__annotations__)}
        inherited = {key for _, key in members & seen}
        seen |= members
        for key in sorted({key for _, key in members} - inherited):
            if not key.startswith(("_", "model_")):
                yield " ".join(["name", f"{name}.{key}", *parameters(find(f"{name}.{key}"))])


def check_calls(thing, released):
    """Raise TypeError unless the released calls still fit: the shortest, and the longest."""
    signature = inspect.signature(thing, follow_wrapped=False)
    words = {word.strip("*="): word for word in released}
    by_place = [name for name, word in words.items() if not word.startswith("*")]
    required = [name for name, word in words.items() if not word.endswith("=")]
    for used in (required, words):
        keywords = {name: name for name in used if name not in by_place}
        bound = signature.bind(*(name for name in used if name in by_place), **keywords)
        for name, value in bound.arguments.items():
            if isinstance(value, str) and value not in (name, "self"):
                raise TypeError(f"{name} has the place of {value}")


class Collection:
    """A plugin that notes what pytest has collected."""

    def __init__(self):
        self.lines = set()

    def pytest_itemcollected(self, item):
        self.lines.add(f"test {item.nodeid}")
        self.lines |= {f"mark {mark.name}" for mark in item.iter_markers()}

    def pytest_collection_finish(self, session):
        config = session.config
        for plugin in config.pluginmanager.get_plugins():
            if getattr(plugin, "__name__", "").startswith(("quorate.", "fixtures.")):
                found = (v for v in vars(plugin).values() if "Fixture" in type(v).__name__)
                self.lines |= {f"fixture {f.name}" for f in found if not f.name.startswith("_")}
        for option in config._parser.getgroup("quorate").options:
            self.lines.add(f"option {option.names()[0].replace('quorate-', '')}")


def commands(command, path):
    """Yield a command, its options, and its commands."""
    yield f"command {path}"
    options = (word for given in command.params for word in (*given.opts, *given.secondary_opts))
    yield from (f"command {path} {word}" for word in options if word.startswith("-"))
    for name, inner in getattr(command, "commands", {}).items():
        yield from commands(inner, f"{path} {name}")


def words():
    """Yield what users type: tests, fixtures, marks, options, commands, targets and profiles."""
    collection = Collection()
    with redirect_stdout(io.StringIO()) as output:
        failed = pytest.main(["--co", "--assert=plain", *map(str, SUITES)], plugins=[collection])
    if failed:
        sys.exit(output.getvalue())
    yield from sorted(collection.lines)
    for module in iter_modules(import_module(f"{PACKAGE}.cli").__path__):
        if "_command" in module.name:
            import_module(f"{PACKAGE}.cli.{module.name}")
    app = resolve_name(f"{PACKAGE}.cli.lab_commands:app")
    yield from commands(typer.main.get_command(app), "quorate")
    targets = re.findall(r"^([a-z-]+):.*##", Path("Makefile").read_text(), re.MULTILINE)
    yield from (f"make {target}" for target in targets)
    yield from sorted(f"profile {file.stem}" for file in Path("fixtures/profiles").iterdir())
    yield from (f"exit {end.name} {end.value}" for end in resolve_name(f"{PACKAGE}.errors:Exit"))


def monitored():
    """Yield what Nagios and Prometheus get from `monitor`, for a cluster that lacks a bridge."""
    from quorate.report import site_monitor
    from quorate.site.monitor import monitor, setup

    from suites.checks.selftest.site.collected import visits

    health = monitor.judged(visits("bravo/running/links.out | br-lan | br-old"))
    yield from (f"status {status.name} {status.value}" for status in monitor.Status)
    counts = site_monitor.line(health).rpartition("|")[2]
    yield from (f"perfdata {name}" for name in re.findall(r"(\w+)=", counts))
    samples = re.findall(r"(?m)^(\w+)\{(.*)\}", site_monitor.metrics(health, "prod", 0, 0))
    yield from sorted(
        {f"metric {name} {label}" for name, labels in samples for label in LABEL.findall(labels)}
    )
    rules = (setup.FOLDER / setup.RULES).read_text()
    yield from (f"alert {name}" for name in re.findall(r"- alert: (\w+)", rules))


def broken():
    """Yield each listed thing that no longer works, and why."""
    from quorate.former.tests import current_id
    from quorate.pytest_plugin.options import MARKS

    today = {*words(), *monitored(), *(f"mark {re.split('[(:]', mark)[0]}" for mark in MARKS)}
    for line in listed():
        kind, name, *signature = line.split()
        try:
            if kind == "name" and callable(thing := find(name)) and signature:
                check_calls(thing, signature[1:])
        except (ImportError, AttributeError, TypeError) as error:
            yield f"{name}: {error}"
        if kind != "name" and current_id(line) not in today:
            yield f"{line}: is gone"


if __name__ == "__main__":
    warnings.simplefilter("ignore")
    sys.path.insert(0, "")
    if "--check" in sys.argv:
        import_module("harness")
        sys.exit("\n".join(broken()) or None)
    known = {*listed()}
    print(*(line for line in (*words(), *monitored(), *names()) if line not in known), sep="\n")
