"""The reference pages of the manual, from the source. Run this file to write them."""

import ast
import inspect
import re
from collections.abc import Iterator
from typing import Any

import quorate
import typer
from keys import meanings, tables
from quorate.changes.change import Change
from quorate.cli import fault_words
from quorate.cli.help import GROUPS
from quorate.cli.options import app
from quorate.cli.run import load
from quorate.gate.topics import FAULTS, TOPICS
from quorate.judge.invariants.catalogue import CATALOGUE
from quorate.judge.known_causes import TABLE
from quorate.judge.limits import CLASSES, load as load_limits
from quorate.paths import CHECKOUT, FIXTURES
from quorate.plan.load import load as load_plan
from quorate.plan.plan import Plan
from quorate.pytest_plugin.options import MARKS, OPTIONS
from quorate.record.expected_lines import Alarm
from quorate.report.site_check import measured
from quorate.site.rules.catalogue import RULES, SEVERITIES


def commands() -> Iterator[str]:
    """Commands"""
    load()
    top = typer.main.get_command(app)
    context = typer.Context(top, info_name="quorate", terminal_width=88, **top.context_settings)
    rows = ["| to | commands |", "|---|---|"]
    for title, names in GROUPS.items():
        rows.append(f"| {title} | {', '.join(f'[{one}](#quorate-{one})' for one in names)} |")
    yield "\n".join(rows)
    for title, names in GROUPS.items():
        yield f"## {title}"
        for name in names:
            yield from _help(top.commands[name], context)
    yield "## Options of a test run\n\n`test`, `gate` and `night` take these, and those of pytest."
    for name, one in OPTIONS.items():
        value = one.get("metavar", "").strip("{}").replace(",", "|")
        yield f"- `{f'--{name} {value}'.strip()}`: {one['help']}"


def _help(command: Any, parent: typer.Context) -> Iterator[str]:
    context = typer.Context(command, parent, command.name)
    yield f"### {context.command_path}\n\n```text\n{command.get_help(context)}\n```"
    for inner in getattr(command, "commands", {}).values():
        yield from _help(inner, context)


def faults() -> Iterator[str]:
    """Faults"""
    yield "Import a fault from `quorate`. Its arguments are those of its command, in lower case."
    for name, kind in sorted(fault_words.KINDS.items()):
        yield f"## {kind.__name__}"
        yield _markdown(inspect.getdoc(kind))
        yield f"By hand: `quorate fault inject {fault_words.usage(name)}`"
        yield "\n".join(f"- {line}" for line in fault_words.values(name))


def conditions() -> Iterator[str]:
    """Conditions and triggers"""
    public = dict(inspect.getmembers(quorate, inspect.isfunction))
    for kind in (quorate.Condition, quorate.Trigger):
        yield f"## {kind.__name__}s\n\n{_markdown(inspect.getdoc(kind))}"
        for name, one in [*public.items()]:
            if inspect.get_annotations(one).get("return") in (kind, kind.__name__):
                yield _function(name, public.pop(name))
    yield "## Other functions"
    yield from (_function(name, one) for name, one in public.items())


def fixtures() -> Iterator[str]:
    """Fixtures and marks"""
    yield "## Fixtures"
    for file in sorted(FIXTURES.glob("*.py")):
        for one in ast.parse(file.read_text(encoding="utf-8")).body:
            if any("fixture" in ast.unparse(mark) for mark in getattr(one, "decorator_list", ())):
                yield f"### {one.name}\n\n{_markdown(ast.get_docstring(one))}"
    for fixture, kind in (("cluster", quorate.Cluster), ("probe", quorate.GuestClient)):
        yield f"## Methods of `{fixture}`"
        for name, one in inspect.getmembers(kind):
            if isinstance(one, property) and not name.startswith("_"):
                yield f"### {fixture}.{name}\n\n{_markdown(inspect.getdoc(one))}"
            if inspect.isfunction(one) and one.__doc__ and not name.startswith("_"):
                yield _function(f"{fixture}.{name}", one)
    yield "## Marks"
    yield "\n".join("- `{}`: {}".format(*mark.split(": ", 1)) for mark in MARKS)
    yield "## Topics of the mark concerns"
    yield "\n".join(f"- `{name}`: {about}" for name, about in TOPICS.items())
    yield "Most settings need one fault of their topic. Its test does this:"
    yield "\n".join(f"- `{name}`: {does}" for name, does in FAULTS.items())


def rules() -> Iterator[str]:
    """Rules and invariants"""
    yield "## Invariants of each test"
    yield "\n".join(f"- **{one.number}**: {one.sentence}" for one in CATALOGUE)
    yield "## Alarms\n\nThese kinds of log line break I9, unless a fault or the test expects them:"
    yield ", ".join(f"`{alarm}`" for alarm in Alarm)
    for verdict, title in (("fail", "Known causes with a fix"), ("limit", "Limits of the stack")):
        yield f"## {title}"
        label = "Fix" if verdict == "fail" else "What helps"
        for cause in (cause for cause in TABLE if cause.verdict == verdict):
            yield f"- `{cause.name}`: {cause.why}.{f' {label}: {cause.fix}' if cause.fix else ''}"
    for severity in SEVERITIES:
        yield f"## Rules of a check: {severity}"
        for rule in (rule for rule in RULES.values() if rule.severity == severity):
            yield f"### {rule.name}\n\n**{rule.title}** {rule.consequence}"
            yield f"Fix: {rule.instead}"
            yield from (f"Measured: [{s.title}](../findings.md#{s.anchor})" for s in measured(rule))


def plan() -> Iterator[str]:
    """Keys of a plan"""
    text = (FIXTURES / "lab.yml").read_text(encoding="utf-8")
    yield "Set a key in [a plan or profile](../lab.md#plans), or as `--set corosync.token_ms=1000`."
    keys = "\n\n".join(tables(Plan, {"": load_plan().model_dump(mode="json")}))
    yield keys.partition("\n## twin\n")[0]  # `quorate twin` writes those
    yield f"## The reference plan\n\nIts comments give the reasons.\n\n```yaml\n{text}```"


def change() -> Iterator[str]:
    """Keys of a change"""
    yield "[A change](../changes.md) is a YAML file for `quorate gate` or `--change`."
    yield from tables(Change, {})


def limits() -> Iterator[str]:
    """Classes of limits"""
    yield "The longest outage of reads in the reference cluster, for the guest that is hit."
    yield "[Your own file](../verdicts.md#limits) can change each limit."
    shipped, rows = load_limits(), ["| class | fault | limit |", "|---|---|---|"]
    for name in CLASSES:
        longest_s = getattr(shipped, name).hit.limits.reads.longest_s
        rows.append(f"| `{name}` | {meanings(quorate.Objectives)[name]} | {longest_s:g} s |")
    yield "\n".join(rows)
    text = (FIXTURES / "objectives.yml").read_text(encoding="utf-8")
    yield f"## All limits, with their measurements\n\n```yaml\n{text}```"


def _function(name: str, function: Any) -> str:
    given = inspect.signature(function).parameters.values()
    plain = [one.replace(annotation=one.empty) for one in given if one.name != "self"]
    return (
        f"### {name}\n\n`{name}{inspect.Signature(plain)}`\n\n{_markdown(inspect.getdoc(function))}"
    )


def _markdown(docstring: str | None) -> str:
    """Return a docstring whose indented sections are blocks of code."""
    return re.sub(r"(?m)^\w+:\n", "\\g<0>\n", docstring or "")


def pages() -> dict[str, str]:
    """Return each page by its path. Its title is the docstring of its function."""
    return {
        f"reference/{page.__name__}.md": "\n\n".join((f"# {page.__doc__}", *page())) + "\n"
        for page in (commands, faults, conditions, fixtures, rules, plan, change, limits)
    }


if __name__ == "__main__":
    for path, text in pages().items():
        (CHECKOUT / "docs" / path).write_text(text, encoding="utf-8")
