"""A fix as instructions: sentences, and between them each command on a line of its own."""

import re
import shlex
from collections.abc import Iterator, Sequence
from itertools import count, groupby
from pathlib import Path, PurePosixPath
from typing import NamedTuple

from quorate.report.site_changes import Change
from quorate.site.check.check import STDIN, Checked
from quorate.site.edits.fix import Edit, Fix
from quorate.site.fixes.commands import command, command_for
from quorate.site.fixes.steps import in_order
from quorate.site.fixes.withheld import why_withheld
from quorate.site.fixes.words import MOST, advice, listed
from quorate.site.site import Site

PROGRAMS = (
    "crm|pcs|cibadmin|stonith_admin|corosync-|drbdadm|sbd |virsh|quorate |systemctl|systemd-|scp "
    "|install |apt-get|dkms|dos2unix|echo "
)
TO_TYPE = re.compile(
    rf"""(?P<sentences>.*?(?:(?P<verb>\b[Tt]ype)|:(?=\ `(?:{PROGRAMS.replace(" ", "[ ]")}))))
    \ (?P<code>`[^`]+`(?:(?:,|,?\ and(?:\ then)?)\ `[^`]+`)*)
    (?(verb)(?P<end>,?\ (?!and\ |or\ )[^`]+?(?=\.(?:\ |$)))?)[.,;]?\ ?""",
    re.VERBOSE | re.DOTALL,
)
"""How a remedy marks commands to type: as a list in backticks, after "type" or a colon."""
SHELL_WORD = re.compile(r"""(?:[^\s'"]|'[^']*'|"[^"]*")+""")
PRINTED_WIDTH = 92
"""So many letters of a command fit across an A4 page."""


class Instruction(NamedTuple):
    """Some sentences, and the commands that they lead to."""

    text: str
    commands: tuple[str, ...] = ()


def instructions_in(*paragraphs: str) -> list[Instruction]:
    """Return the `paragraphs` of a remedy, cut after each list of commands to type."""
    instructions: list[Instruction] = []
    for paragraph in paragraphs:
        rest = paragraph
        while match := TO_TYPE.match(rest):
            text, commands = _instruction_of(match)
            if instructions and instructions[-1].text.endswith(text):  # the same for another node
                text, earlier_commands = instructions.pop()
                commands = (*earlier_commands, *commands)
            instructions.append(Instruction(text, commands))
            rest = rest[match.end() :]
        if rest:
            instructions.append(Instruction(rest))
    return instructions


def _instruction_of(match: re.Match[str]) -> Instruction:
    """Return a `match` of TO_TYPE as an instruction, with its commands after the whole sentence."""
    end = f" this{match['end']}" if match["end"] else ""
    text = f"{match['sentences'].removesuffix(':')}{end}:"
    return Instruction(text, tuple(re.findall("`([^`]+)`", match["code"])))


def instructions_for(checked: Checked, change: Change, writer: str = "") -> list[Instruction]:
    """Return how to make `change`: its price, its edits, and then what is left to do by hand.

    `writer` is the command that writes the fixes of this cluster, if there is one.
    """
    site, edits = checked.site, in_order(change.edits)
    paragraphs = []
    if change.price:
        paragraphs.append(f"Before you decide: {change.price}")
    if change.after:
        paragraphs.append(f"First apply fix {listed([*map(str, change.after)])}.")
    is_long = len(edits) > MOST or any(edit.kind == "file" and not edit.hint for edit in edits)
    if is_long and writer and not (checked.not_read or why_withheld(site, edits)):
        choice = f" --choose {change.rules[0]}" if change.findings[0].fix.price else ""
        paragraphs.append(f"To get its steps, with their undo, type `{writer}{choice}`.")
    else:
        paragraphs += map(checked.secrets.hide, _sentences_for_edits(site, edits))
    for finding in change.findings:
        if finding is change.findings[0] or not finding.fix.follows:
            paragraphs += finding.remedies
    return instructions_in(*paragraphs)


def _sentences_for_edits(site: Site, edits: Sequence[Edit]) -> Iterator[str]:
    """Yield the sentences for all `edits`, however many they are."""
    for (kind, nodes), group in groupby(edits, _kind_and_nodes):
        alike = [*group]
        if kind == "typed":
            commands = listed([f"`{shlex.join(command_for(site, edit))}`" for edit in alike])
            yield f"On {listed(nodes) or 'one node'}, type {commands}."
        elif kind == "installed":
            yield from map(_installation, alike)
        else:
            for start in range(0, len(alike), MOST):
                yield advice(site, Fix("", edits=tuple(alike[start : start + MOST])))


def _kind_and_nodes(edit: Edit) -> tuple[str, tuple[str, ...]]:
    """Return how `edit` is made, and for a command also where. Equal ones share a sentence."""
    if command(edit):
        return "typed", edit.nodes
    return "installed" if edit.hint else "written", ()


def _installation(edit: Edit) -> str:
    """Return the sentences that install the script of `edit`, which a command of Quorate prints."""
    file = PurePosixPath(edit.name).name
    install = shlex.join(("install", "-m", "755", file, edit.name))
    return (
        f"On this machine, type `{edit.hint} > {shlex.quote(file)}`. "
        f"Copy that file to {listed(edit.nodes) or 'each node'}, and there type `{install}`."
    )


def fixes_command(paths: Sequence[Path]) -> str:
    """Return the command that writes the fixes for `paths` into a folder that is still free.

    It is "" if the paths cannot be read again, or cannot be typed.
    """
    beside = Path()
    for path in paths:
        if beside.resolve().is_relative_to(path.resolve()):  # `--fixes` writes nothing into a path
            beside = path.resolve().parent
    names = (beside / ("new" if number == 1 else f"new-{number}") for number in count(1))
    folder = next(name for name in names if not name.exists(follow_symlinks=False))
    words = [f"./{path}" if str(path).startswith("-") else str(path) for path in paths]
    line = shlex.join(("quorate", "check", *words, "--fixes", str(folder)))
    is_stream = STDIN in paths or not all(path.is_dir() or path.is_file() for path in paths)
    return line if line.isprintable() and "`" not in line and not is_stream else ""


def continued(command_line: str) -> str:
    """Return `command_line` in lines that fit a printed page, which a shell joins again."""
    words = SHELL_WORD.findall(command_line)
    if " ".join(words) != command_line:
        return command_line
    lines = words[:1]
    for word in words[1:]:
        if len(lines[-1]) + len(word) < PRINTED_WIDTH:
            lines[-1] += f" {word}"
        else:
            lines.append(f"  {word}")
    return " \\\n".join(lines)
