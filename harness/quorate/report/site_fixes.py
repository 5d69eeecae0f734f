"""The result of `quorate check --fixes`: for the terminal, and as the page of steps."""

import shlex
from collections.abc import Iterator, Sequence
from dataclasses import replace
from pathlib import Path

from quorate.files import write_text
from quorate.report import site_words
from quorate.report.site_check import wrapped
from quorate.site.check.fixing import Fixed
from quorate.site.edits.fix import Fix
from quorate.site.fixes import copy_files, folder as files
from quorate.site.fixes.catalogue import UNKNOWN
from quorate.site.fixes.commands import tool_of
from quorate.site.fixes.steps import Block, Step, steps_of
from quorate.site.fixes.words import listed
from quorate.site.read.reports import FIXES
from quorate.site.rules.catalogue import RULES

HOW = """\
Quorate has changed nothing on the cluster. To prove the fixes on its twin first, type:

    {gate}

Copy this folder to each node, and work in it as root in bash. Never copy the other files of
`{new}` to a node: their passwords may be masked.

Paste each block whole, with its parentheses, on the nodes that it names, one after the other. A
block ends at its first failure. Then stop on all nodes: mend the cause and paste it again, or undo.
Each `quorate-edit` compares the old value, changes it, and checks
the new one. If it finds the new value, it does nothing, so you can repeat a block. Any third value
stops it. This only compares, and shows how far a node has come:

    ./quorate-edit status

If a tool such as Ansible writes these files, take `changes.diff` into its templates, too."""
AFTERWARDS = """\
## Afterwards

Fetch the cluster again. The findings above must be gone.

    quorate collect {hosts} --into after
    quorate check after

## Undo

Take the steps back in this order. An undo also works after half of its step."""


def write_folder(fixed: Fixed, paths: Sequence[Path], new: Path, into: Path) -> None:
    """Write the edited copy of `paths` and the folder of its fixes. `into` will be named `new`."""
    site, folder = fixed.before.site, into / FIXES
    steps = steps_of(fixed.fixes, site.nodes or ["any node"], tool_of(site))
    copy_files.write_copy(fixed.copy, paths, into)
    files.write_steps(files.Written(fixed.fixes, fixed.left, files.digest_of(into)), steps, folder)
    patch = "".join(copy_files.diff(fixed.copy, copy_files.root_of(paths), fixed.before.secrets))
    (folder / files.DIFF).write_bytes(patch.encode(errors="surrogateescape"))
    write_text(folder / files.PAGE, "\n\n".join(_page(fixed, steps, paths, new)) + "\n")


def text(fixed: Fixed, paths: Sequence[Path], new: Path) -> Iterator[str]:
    """Yield the lines for a terminal."""
    done = f"{site_words.fixes(len(fixed.fixes))} in {new}"
    yield f"{site_words.name(fixed.before)}: {done if fixed.fixes else 'no fix was written'}"
    for title, lines in _lists(fixed):
        yield from ("", title, *wrapped(lines, 2))
    if fixed.fixes:
        yield from (
            "",
            f"The steps for the running cluster, with their undo: {new / FIXES / files.PAGE}",
        )
        yield f"Prove them on a twin first: {_gate(paths, new)}"


def _lists(fixed: Fixed) -> Iterator[tuple[str, list[str]]]:
    left, actions = fixed.left, fixed.difference.actions if fixed.difference else None
    went = dict.fromkeys(f.rule.name for f in (fixed.difference.gone if fixed.difference else ()))
    gone = [name for name in went if not any(name == one.rule for one in (*fixed.fixes, *left))]
    choices = [one for one in left if one.edits]
    lists = {
        "Fixed": _by_title(fixed.fixes) + [f"With them goes {listed(gone)}."] * bool(gone),
        "Also set, since the files do not show it": _by_title(fixed.fixes, are_shown=False),
        "When it is applied": [] if actions is None else [*site_words.actions(actions)],
        "Your choice: add --choose RULE, or --choose all": _by_title(choices),
        "Your choice too, since the files do not show it; `quorate collect` would": _by_title(
            choices, are_shown=False
        ),
        "By hand": [_by_hand(fixed, one) for one in left if not (one.edits or one.follows)],
    }
    return ((title, lines) for title, lines in lists.items() if lines)


def _by_title(fixes: Sequence[Fix], *, are_shown: bool = True) -> list[str]:
    """Return one line for the fixes that do the same: for findings, or else for precautions."""
    alike: dict[str, list[Fix]] = {}
    for fix in (one for one in fixes if one.price.endswith(UNKNOWN) != are_shown):
        alike.setdefault(fix.title, []).append(replace(fix, price=fix.price.removesuffix(UNKNOWN)))
    return [
        f"{title} [{', '.join(one.rule for one in own)}]. {max(one.price for one in own)}".strip()
        for title, own in alike.items()
    ]


def _by_hand(fixed: Fixed, fix: Fix) -> str:
    finding = next((one for one in fixed.findings if one.rule.name == fix.rule), None)
    rule = finding.rule if finding else RULES[fix.rule]
    why = f" No fix is written, because {fix.by_hand}." if fix.by_hand else ""
    remedy = " ".join(finding.remedies) if finding and not finding.fix.edits else rule.instead
    return f"{rule.severity}: {rule.title.rstrip('.')} [{rule.name}].{why} {remedy}"


def _gate(paths: Sequence[Path], new: Path) -> str:
    against = (word for path in paths for word in ("--against", str(path)))
    return shlex.join(("quorate", "gate", str(new), *against))


def _page(fixed: Fixed, steps: Sequence[Step], paths: Sequence[Path], new: Path) -> Iterator[str]:
    yield f"# Fixes: {site_words.name(fixed.before)}"
    for title, lines in _lists(fixed):
        yield from (f"## {title}", "\n".join(f"- {line}" for line in lines))
    yield from ("## Before you begin", HOW.format(gate=_gate(paths, new), new=new))
    for number, step in enumerate(steps, start=1):
        yield from (f"## Step {number}: {step.title}", *map(_block, step.run))
    yield AFTERWARDS.format(hosts=shlex.join(f"root@{one}" for one in fixed.before.site.nodes))
    for number, step in reversed([*enumerate(steps, start=1)]):
        yield from (f"### Undo step {number}: {step.title}", *map(_block, step.undo))


def _block(block: Block) -> str:
    where = listed(block.nodes) if not block.nodes[1:] else ", then on ".join(block.nodes)
    return f"On {where}:\n\n```sh\n{block.script}\n```"
