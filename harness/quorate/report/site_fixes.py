"""The result of `quorate check --fixes`: for the terminal, and as the page of steps."""

import re
import shlex
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import starmap
from pathlib import Path

from quorate.errors import one_line
from quorate.programs.quorate_edit.edit import IN_CIB
from quorate.report import forecast_words, site_words
from quorate.report.site_changes import Change
from quorate.report.site_check import instruction_lines, wrapped
from quorate.report.site_instructions import Instruction, instructions_for, instructions_in
from quorate.site.check.fixing import Fixed
from quorate.site.edits.fix import Fix
from quorate.site.fixes import copy_files, folder as files
from quorate.site.fixes.catalogue import UNKNOWN
from quorate.site.fixes.commands import fence_devices_of, tool_of
from quorate.site.fixes.diff import diff
from quorate.site.fixes.steps import Block, Step, steps_of
from quorate.site.fixes.withheld import why_withheld
from quorate.site.forecast.simulation import Moment, present
from quorate.site.read.reports import FIXES
from quorate.site.remedy import for_tool
from quorate.site.rules.catalogue import RULES

HOW = """\
Quorate has changed nothing on the cluster. To prove the fixes on its twin first, type:

    {gate}

Copy this folder to each node, and work in it as root in bash. Never copy the other files of
{new} to a node: their passwords may be masked.

Paste each block whole, with its parentheses, on the nodes that it names, one after the other. A
block ends at its first failure. **Then stop on all nodes:** fix the cause and paste that block
again, or take the steps back.

Each `quorate-edit` compares the old value, changes it, and checks the new one. If it finds the new
value, it does nothing, so you can repeat a block. Any third value stops it. A comment that begins
with "Then:" says what Pacemaker does after a line. This only compares, and shows how far a node
has come:

    ./quorate-edit status

If a tool such as Ansible writes these files, take `changes.diff` into its templates, too."""
AFTERWARDS = """\
## Afterwards

Fetch the cluster again. The findings above must be gone.

    quorate collect {hosts} --into after
    quorate check after

## Undo

Take the steps back in this order. An undo also works after half of its step."""
BY_HAND = "By hand"
NOT_ASKED = "What Pacemaker stops or moves is not known: that needs all of `cibadmin -Q`"


def write_folder(fixed: Fixed, paths: Sequence[Path], new: Path, into: Path) -> None:
    """Write the edited copy of `paths` and the folder of its fixes. `into` will be named `new`."""
    folder, steps = into / FIXES, written_steps(fixed)
    copy_files.write_copy(fixed.copy, paths, into)
    files.write_steps(files.Written(fixed.fixes, fixed.left, files.digest_of(into)), steps, folder)
    patch = diff(fixed.copy, copy_files.root_of(paths), fixed.before.secrets)
    (folder / files.DIFF).write_bytes(patch.encode(errors="surrogateescape"))
    page = "\n\n".join(_page(fixed, steps, paths, new)) + "\n"
    # The name of a folder may be no text.
    (folder / files.PAGE).write_bytes(page.encode(errors="replace"))


def written_steps(fixed: Fixed) -> list[Step]:
    """Return the steps of `fixed`, with what Pacemaker does after each line."""
    site = fixed.before.site
    cluster = present(site).began if fixed.route else Moment()
    absent = {*cluster.offline, *cluster.unclean}
    reactions = {
        edit: [*map(one_line, forecast_words.actions(actions))]
        for edit, actions in (fixed.route.actions if fixed.route else {}).items()
    }
    return steps_of(
        fixed.fixes,
        sorted(site.nodes, key=lambda node: node in absent) or ["any node"],
        tool_of(site),
        fence_devices=fence_devices_of(site),
        reactions=reactions,
        waits=not cluster.unclean,  # its fencing may need the next line
    )


def text(fixed: Fixed, paths: Sequence[Path], new: Path) -> Iterator[str]:
    """Yield the terminal's lines on what `fixed` has fixed and left, in the copy `new`."""
    done = f"{site_words.fixes(len(fixed.fixes))} in {new}"
    yield f"{site_words.name(fixed.before)}: {done if fixed.fixes else 'no fix was written'}"
    for title, lines in _sections(fixed, written_steps(fixed)):
        yield from ("", title, *wrapped(lines, 2))
    if manual_fixes := _manual_fixes(fixed):
        yield from ("", BY_HAND)
    for finding, remedy in manual_fixes:
        yield from (*wrapped([finding], 2), *instruction_lines(remedy, 4))
    if fixed.fixes:
        yield ""
        yield f"The steps for the running cluster, with their undo: {new / FIXES / files.PAGE}"
        yield "Quorate has changed nothing on the cluster. To prove the fixes on its twin, type:"
        yield f"    {_gate_command(paths, new)}"


def _sections(fixed: Fixed, steps: Sequence[Step]) -> list[tuple[str, list[str]]]:
    """Return the title and the lines of each section that has any."""
    left = fixed.left
    choices = [fix for fix in left if fix.edits]
    sections = {
        "Fixed in the copy": [
            *_lines_by_title(fixed.fixes),
            *_uncovered_findings(fixed),
            *_fixed_on_the_way(fixed, left),
        ],
        "Precautions in the copy, which the nodes may have already": _lines_by_title(
            fixed.fixes, are_shown=False
        ),
        "When it is applied": _effects(fixed, steps),
        "Not fixed, since each has a drawback; add --choose RULE or --choose all": _lines_by_title(
            choices
        ),
        "Precautions, which --choose adds too; `quorate collect` shows if they are needed": (
            _lines_by_title(choices, are_shown=False)
        ),
    }
    return [(title, lines) for title, lines in sections.items() if lines]


def _uncovered_findings(fixed: Fixed) -> Iterator[str]:
    """Yield each finding that `check` could not show yet, whether it is fixed or left."""
    announced = {finding.rule.name for finding in fixed.before.findings}
    fixed_rules = [fix.rule for fix in fixed.fixes if not fix.is_precaution]
    left_rules = [finding.rule.name for finding in fixed.findings]
    for rule in dict.fromkeys([*fixed_rules, *left_rules]):
        if rule not in announced:
            title = RULES[rule].title.rstrip(".")
            yield f"The fixes bring this finding to light: {title} [{rule}]."


def _fixed_on_the_way(fixed: Fixed, left: Sequence[Fix]) -> list[str]:
    """Return a line for each finding that is cleared without a fix of its own."""
    mentioned = {fix.rule for fix in (*fixed.fixes, *left)}
    gone = fixed.difference.gone if fixed.difference else []
    rules = dict.fromkeys(finding.rule.name for finding in gone)
    others = [rule for rule in rules if rule not in mentioned]
    return [f"These fixes also clear: {RULES[rule].title.rstrip('.')} [{rule}]." for rule in others]


def _effects(fixed: Fixed, steps: Sequence[Step]) -> list[str]:
    """Return all that `steps` stop, move, reload or restart, also between two of their lines."""
    edits = [edit for fix in fixed.fixes for edit in fix.edits]
    lines: list[str] = []
    if fixed.route and fixed.difference:
        on_the_way = [
            action for edit in fixed.route.edits for action in fixed.route.actions.get(edit, ())
        ]
        actions = [*dict.fromkeys(on_the_way or fixed.difference.actions or ())]
        if actions or not any(edit.is_for_sbd for edit in edits):
            lines += forecast_words.actions(actions)
    elif any(edit.kind in IN_CIB for edit in edits):
        lines.append(NOT_ASKED)
    lines += dict.fromkeys(block.effect for step in steps for block in step.run if block.effect)
    return lines


def _lines_by_title(fixes: Sequence[Fix], *, are_shown: bool = True) -> list[str]:
    """Return one line for the `fixes` that do the same: for findings, or else for precautions."""
    by_title: dict[str, list[Fix]] = {}
    for fix in fixes:
        if fix.is_precaution != are_shown:
            price = fix.price.removesuffix(UNKNOWN)
            by_title.setdefault(fix.title, []).append(replace(fix, price=price))
    lines = []
    for title, alike in by_title.items():
        rules = ", ".join(fix.rule for fix in alike)
        lines.append(f"{title} [{rules}]. {max(fix.price for fix in alike)}".strip())
    return lines


def _manual_fixes(fixed: Fixed) -> list[tuple[str, list[Instruction]]]:
    """Return the finding and the remedy for each fix that is left to the administrator."""
    return [_manual_fix(fixed, fix) for fix in fixed.left if not (fix.edits or fix.follows)]


def _manual_fix(fixed: Fixed, fix: Fix) -> tuple[str, list[Instruction]]:
    """Return the line that names the finding of `fix` and why it is left, and the remedy."""
    site = fixed.before.site
    finding = next((finding for finding in fixed.findings if finding.rule.name == fix.rule), None)
    rule = finding.rule if finding else RULES[fix.rule]
    reason = f" No fix is written, because {fix.by_hand}." if fix.by_hand else ""
    remedy = instructions_in(for_tool(rule.instead, tool_of(site)))
    if finding and (not finding.fix.edits or why_withheld(site, finding.fix.edits)):
        remedy = instructions_for(fixed.before, Change(1, [finding], [*finding.fix.edits]))
    return f"{rule.severity}: {rule.title.rstrip('.')} [{rule.name}].{reason}", remedy


def _manual_fix_as_markdown(finding: str, remedy: list[Instruction]) -> str:
    """Return the item of a Markdown list for `finding`, with the commands of `remedy` as blocks."""
    paragraphs = [f"- {_as_text_with_code(finding)}"]
    for sentences, commands in remedy:
        paragraphs.append(f"  {_as_text_with_code(sentences)}")
        if commands:
            paragraphs.append("\n".join(f"      {one_line(command)}" for command in commands))
    return "\n\n".join(paragraphs)


def _gate_command(paths: Sequence[Path], new: Path) -> str:
    """Return the `quorate gate` command that proves the copy `new` against `paths`."""
    against = (word for path in paths for word in ("--against", str(path)))
    return shlex.join(("quorate", "gate", str(new), *against))


def _page(fixed: Fixed, steps: Sequence[Step], paths: Sequence[Path], new: Path) -> Iterator[str]:
    """Yield the paragraphs of steps.md."""
    yield f"# Fixes: {_as_text(site_words.name(fixed.before))}"
    for title, lines in _sections(fixed, steps):
        yield f"## {title}"
        yield "\n".join(f"- {_as_text_with_code(line)}" for line in lines)
    if manual_fixes := _manual_fixes(fixed):
        yield f"## {BY_HAND}"
        yield from starmap(_manual_fix_as_markdown, manual_fixes)
    yield "## Before you begin"
    yield HOW.format(gate=one_line(_gate_command(paths, new)), new=_as_text(str(new)))
    numbered = [*enumerate(steps, start=1)]
    for number, step in numbered:
        yield f"## Step {number}: {step.title}"
        yield from map(_block_as_markdown, step.run)
    hosts = shlex.join(f"root@{node}" for node in fixed.before.site.nodes)
    yield AFTERWARDS.format(hosts=one_line(hosts))
    for number, step in reversed(numbered):
        yield f"### Undo step {number}: {step.title}"
        yield from map(_block_as_markdown, step.undo)


def _block_as_markdown(block: Block) -> str:
    """Return the Markdown for `block`: its effect, its nodes and its script."""
    nodes = ", then on ".join(map(_as_text, block.nodes))
    return f"{block.effect}\n\nOn {nodes}:\n\n```sh\n{block.script}\n```".lstrip()


def _as_text(name: str) -> str:
    """Return a user's `name` in one line, so that Markdown takes nothing in it for markup."""
    return re.sub(r"[\\`*\[\]<>&]", r"\\\g<0>", one_line(name))


def _as_text_with_code(line: str) -> str:
    """Return `line` with its commands in backticks, but without HTML, links or line ends."""
    code_or_markup = r"(?P<code>(?<!`)`[^`]+`(?!`))|[\\`<]|(?<=\])\("
    return re.sub(code_or_markup, lambda match: match["code"] or f"\\{match[0]}", one_line(line))
