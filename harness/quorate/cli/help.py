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
    "init my-cluster",
    "init --upgrade",
    "twin cluster/ --into twin --guest mail",
    "test failover -m quick",
    "gate corosync.token_ms=2000",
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
        arguments = (one for one in self.get_params(ctx) if one.param_type_name == "argument")
        return [
            "[OPTIONS]",
            *(_name(one) if one.required else f"[{_name(one)}]" for one in arguments),
        ]

    def format_options(self, ctx: Any, formatter: Any) -> None:
        """Write the arguments, the options and the examples."""
        arguments, options = [], []
        for one in self.get_params(ctx):
            if (record := one.get_help_record(ctx)) is None:
                continue
            text = re.sub(r"default: \((.*?)\)", r"default: \1", record[1])
            text = re.sub(r"x>=(\d+)", r"at least \1", text.replace("<=x<=", " to "))
            if one.param_type_name == "argument":
                arguments.append((_name(one), text.removesuffix("[required]").strip()))
            else:
                options.append((re.sub(r"<(?:list\[)?([\w|-]+).*>", _value, record[0]), text))
        _section(formatter, "Arguments", arguments)
        _section(formatter, "Options", options)
        calls = (f"quorate {example}" for example in EXAMPLES)
        own = [(call, "") for call in calls if f"{call} ".startswith(f"{ctx.command_path} ")]
        _section(formatter, "Example", own)


class Group(TyperGroup):
    """A list of commands, each with its whole first sentence."""

    def format_commands(self, ctx: Any, formatter: Any) -> None:
        """Write the commands, by their groups."""
        helps = {name: one.help or "" for name, one in self.commands.items() if not one.hidden}
        texts = helps or {name: _docstring(function) for name, function in FUNCTIONS.items()}
        left = {name: " ".join(text.partition("\n\n")[0].split()) for name, text in texts.items()}
        for title, names in () if ctx.parent else GROUPS.items():
            _section(formatter, title, [(f"{n:10}", left.pop(n)) for n in names if n in left])
        _section(formatter, "Commands", [*left.items()])


class App(typer.Typer):
    """Commands with this help."""

    def command[F: Callable[..., Any]](
        self, name: str | None = None, **settings: Any
    ) -> Callable[[F], F]:
        """Return the decorator that adds a command."""
        return super().command(name, cls=Command, **settings)


def _docstring(function: str) -> str:
    """Read it from the source: to import all commands takes four times as long as the help."""
    module, _, name = function.partition(".")
    [found] = (one for one in _functions(module) if one.name == name)
    return ast.get_docstring(found) or ""


@cache
def _functions(module: str) -> list[ast.FunctionDef]:
    tree = ast.parse(Path(__file__).with_name(f"{module}.py").read_bytes())
    return [one for one in tree.body if isinstance(one, ast.FunctionDef)]


def _section(formatter: Any, title: str, rows: list[tuple[str, str]]) -> None:
    if rows:
        with formatter.section(title):
            formatter.write_dl(rows)


def _name(argument: Any) -> str:
    name: str = (argument.metavar or argument.name).strip("[].").upper()
    return name if argument.nargs == 1 else f"{name}..."


def _value(found: re.Match[str]) -> str:
    return found[1] if "|" in found[1] else VALUES.get(found[1], found[1].upper())
