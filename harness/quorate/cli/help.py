"""The help of `quorate`: commands in groups, plain usage, and an example for each."""

import ast
import re
from collections.abc import Callable
from functools import cache
from pathlib import Path
from typing import Any

import typer
from typer.core import TyperCommand, TyperGroup

BY_HAND = "Use the lab by hand"
GROUPS = {
    "Check your own cluster (no lab, no root)": (
        "check",
        "collect",
        "monitor",
        "explain",
        "rules",
        "fence-peer",
        "programs",
        "inventory",
    ),
    "Run tests in the lab": ("doctor", "init", "twin", "test", "gate", "night", "explore"),
    "Read the results": ("list", "report", "compare", "judge", "accept"),
    BY_HAND: ("up", "status", "ssh", "console", "fault", "thaw", "down"),
}
FUNCTIONS = {
    "check": "site_commands.check_files",
    "collect": "site_commands.collect",
    "fence-peer": "site_commands.fence_peer",
    "monitor": "monitor_command.monitor",
    "explain": "explain_command.explain_incidents",
    "rules": "rules_command.rules",
    "programs": "programs_command.programs",
    "inventory": "inventory_command.inventory",
    "init": "project_commands.init",
    "test": "project_commands.run_tests",
    "twin": "twin_command.twin",
    "gate": "gate_command.gate",
    "night": "night_commands.night",
    "accept": "night_commands.accept",
    "explore": "explore_command.explore",
    "list": "run_commands.list_all",
    "report": "run_commands.report",
    "judge": "run_commands.judge_again",
    "compare": "change_commands.compare_runs",
    "status": "status_command.status",
    "console": "console_command.console",
    "fault": "fault_commands.fault_group",
    **{name: f"lab_commands.{name}" for name in ("doctor", "up", "ssh", "thaw", "down")},
}
"""The module in `cli/` and the function of each command. A call imports only its own."""
EXAMPLES = (
    "check cluster/ --page check.html",
    "check new.xml --against cluster/",
    "collect root@node1 root@node2",
    "collect root@node1 root@node2 --since 'yesterday 22:00'",
    "monitor root@node1 root@node2 --verbose",
    "monitor root@node1 root@node2 --setup monitoring",
    "explain cluster/ --page incidents.html",
    "rules fence-race I5",
    "fence-peer > fence-peer",
    "programs /usr/local/sbin",
    "inventory admin@node1",
    "doctor",
    "init my-cluster --from cluster/",
    "init my-tests",
    "init --upgrade",
    "twin cluster/ --into twin --guest mail",
    "test failover -m quick",
    "gate corosync.token_ms=2000",
    "gate new/ --against cluster/",
    "night --until 06:00",
    "explore --minutes 60 --plan twin",
    "list",
    "report reports/latest --page report.html",
    "compare reports/BEFORE reports/AFTER",
    "judge reports/latest",
    "accept reports/latest",
    "up --profile debian-12",
    "status",
    "ssh alpha crm_mon -1",
    "console web",
    "fault list",
    "fault inject power-off alpha",
    "fault lift --all",
    "thaw RUN/TEST",
    "down",
)
"""A new command needs one here, and a place in both tables above."""
VALUES = {"str": "TEXT", "int": "NUMBER", "float": "NUMBER"}


class Command(TyperCommand):
    """A command whose help names no type of Python."""

    def collect_usage_pieces(self, ctx: Any) -> list[str]:
        """Return the words after the command's name."""
        words = ["[OPTIONS]"]
        for parameter in self.get_params(ctx):
            if parameter.param_type_name == "argument":
                name = _argument_name(parameter)
                words.append(name if parameter.required else f"[{name}]")
        return words

    def format_options(self, ctx: Any, formatter: Any) -> None:
        """Write the arguments, the options and the examples."""
        arguments, options = [], []
        for parameter in self.get_params(ctx):
            if (record := parameter.get_help_record(ctx)) is None:
                continue
            usage, text = record[0], _in_plain_words(record[1])
            if parameter.param_type_name == "argument":
                arguments.append(
                    (_argument_name(parameter), text.removesuffix("[required]").strip())
                )
            else:
                options.append((re.sub(r"<(?:list\[)?([\w|-]+).*>", _value_name, usage), text))
        _write_section(formatter, "Arguments", arguments)
        _write_section(formatter, "Options", options)
        calls = (f"quorate {example}" for example in EXAMPLES)
        examples = [(call, "") for call in calls if f"{call} ".startswith(f"{ctx.command_path} ")]
        _write_section(formatter, "Example", examples)


class Group(TyperGroup):
    """A list of commands, each with its whole first sentence."""

    def format_commands(self, ctx: Any, formatter: Any) -> None:
        """Write the commands, by their groups."""
        helps = {
            name: command.help or ""
            for name, command in self.commands.items()
            if not command.hidden
        }
        if not helps:  # no command was imported
            helps = {name: _docstring(function) for name, function in FUNCTIONS.items()}
        unlisted = {
            name: " ".join(text.partition("\n\n")[0].split()) for name, text in helps.items()
        }
        if not ctx.parent:
            for title, names in GROUPS.items():
                rows = [(f"{name:10}", unlisted.pop(name)) for name in names if name in unlisted]
                _write_section(formatter, title, rows)
        _write_section(formatter, "Commands", [*unlisted.items()])


class App(typer.Typer):
    """Commands with this help."""

    def command[F: Callable[..., Any]](
        self, name: str | None = None, **settings: Any
    ) -> Callable[[F], F]:
        """Return the decorator that adds a command."""
        return super().command(name, cls=Command, **settings)


def _docstring(function: str) -> str:
    """Return the docstring of `module.function` from its source.

    To import all commands would take four times as long as the help.
    """
    module, _, name = function.partition(".")
    return ast.get_docstring(_functions_by_name(module)[name]) or ""


@cache
def _functions_by_name(module: str) -> dict[str, ast.FunctionDef]:
    """Return the syntax tree of each function in `module` of cli/, without importing it."""
    tree = ast.parse(Path(__file__).with_name(f"{module}.py").read_bytes())
    return {node.name: node for node in tree.body if isinstance(node, ast.FunctionDef)}


def _in_plain_words(text: str) -> str:
    """Return the help of a parameter with "1 to 99" for `1<=x<=99`, and a bare default."""
    text = re.sub(r"default: \((.*?)\)", r"default: \1", text)
    return re.sub(r"x>=(\d+)", r"at least \1", text.replace("<=x<=", " to "))


def _write_section(formatter: Any, title: str, rows: list[tuple[str, str]]) -> None:
    """Write `rows` of names and texts below `title`, unless there are none."""
    if rows:
        with formatter.section(title):
            formatter.write_dl(rows)


def _argument_name(argument: Any) -> str:
    """Return how the usage shows `argument`: `NODE`, or `PATHS...` if it takes several."""
    name: str = (argument.metavar or argument.name).strip("[].").upper()
    return name if argument.nargs == 1 else f"{name}..."


def _value_name(python_type: re.Match[str]) -> str:
    """Return what stands for an option's value: NUMBER for `int`, or the choices as they are."""
    name = python_type[1]
    return name if "|" in name else VALUES.get(name, name.upper())
