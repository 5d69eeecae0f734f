"""`quorate rules`: the rules of a check, and the invariants of a test."""

import inspect
import re
import tomllib
from contextlib import suppress
from typing import Annotated

import typer

from quorate.cli.options import app
from quorate.cli.output import write
from quorate.errors import InputError
from quorate.paths import PACKAGE
from quorate.report.site_check import rule_lines
from quorate.site.rules.catalogue import RULES, SEVERITIES, rule_named
lazy from quorate.judge.invariants.catalogue import CATALOGUE, unknown_numbers

_NAMES = typer.Argument(metavar="RULE", help="A rule, such as fence-race, or an invariant: I5.")
_ALL = typer.Option("--all", help="Explain all rules of `quorate check`.")


@app.command()
def rules(
    names: Annotated[list[str] | None, _NAMES] = None, every: Annotated[bool, _ALL] = False
) -> None:
    """List the rules of a check and the invariants of a test, or explain some."""
    if names or every:
        write("\n\n".join(map(_explanation, names or RULES)))
        return
    width = max(map(len, RULES))
    for severity in SEVERITIES:
        listed = (rule for rule in RULES.values() if rule.severity == severity)
        write(f"{severity}:", *(f"{rule.name:{width}}  {rule.title}" for rule in listed))
    with suppress(ModuleNotFoundError):  # `make check` installs no judge
        lines = [f"{invariant.number:4} {invariant.sentence}" for invariant in CATALOGUE]
        write("invariants of each test:", *lines)
    write("\n`quorate rules NAME` explains one.")


def _explanation(name: str) -> str:
    """Return the text that explains `name`: an invariant, a known cause or a rule."""
    if invariant := re.fullmatch(r"(I\d+)(\..*)?", name.upper()):
        return _explain_invariant(invariant[1])
    if name not in RULES and (cause := _explain_known_cause(name)):
        return cause
    return "\n".join(rule_lines(rule_named(name)))


def _explain_known_cause(name: str) -> str:
    """Return what the known cause `name` is, or "".

    It reads the table itself, because the light installation cannot import the judge.
    """
    table = tomllib.loads((PACKAGE / "judge" / "known_causes.toml").read_text(encoding="utf-8"))
    if not (cause := table.get(name)):
        return ""
    label = "Fix" if cause["verdict"] == "fail" else "What helps"
    helps = f"\n  {label}: {cause['fix']}" if "fix" in cause else ""
    return f"{cause['verdict']}: {cause['why']} [{name}]{helps}"


def _explain_invariant(number: str) -> str:
    """Return the sentences and descriptions of the invariant `number`, such as I7."""
    if unknown := unknown_numbers([number]):
        raise InputError(unknown)
    lines = []
    for invariant in CATALOGUE:
        if invariant.number != number:
            continue
        text = (inspect.getdoc(invariant.check) or "").removeprefix(f"{number}: ")
        lines.append(f"invariant: {invariant.sentence} [{number}]")
        lines += [f"  {line}" for line in (text[:1].upper() + text[1:]).splitlines() if line]
    return "\n".join(lines)
