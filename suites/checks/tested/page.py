"""The manual's page of results: a row for each design, and then each test of each design."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from quorate.judge.judgement import WORST
from quorate.paths import CHECKOUT

from suites.checks.tested.designs import DESIGNS, Design, Needs
from suites.checks.tested.rows import SKIPPED, Row

PAGE = CHECKOUT / "docs/reference/results.md"
VERDICTS = [verdict.upper() for verdict in WORST]
"""The worst first."""
INTRODUCTION = """\
This page has the latest stored result of each shipped test on each
[design](../lab.md#choose-a-design). The first table counts test functions, each by the worst
[verdict](../verdicts.md) of its parameters. An outage is in seconds on
[the lab's clock](../lab.md#a-slow-machine); `tcg` means that the nodes were emulated.
[What is tested](../tested.md) has what ran without a stored result."""


@dataclass
class Standing:
    """Where each test function stands on one design."""

    ran: dict[str, list[Row]] = field(default_factory=dict)
    not_run: list[str] = field(default_factory=list)
    not_applicable: dict[str, str] = field(default_factory=dict)
    """The reason, by function."""

    @property
    def to_run(self) -> list[str]:
        """The tests that have failed or were invalid, and then the functions that have not run."""
        rows = (row for its_rows in self.ran.values() for row in its_rows)
        return [row.test for row in rows if row.verdict in ("FAIL", "INVALID")] + self.not_run


def standing_of(
    design: Design, functions: Mapping[str, list[Needs]], rows: Sequence[Row]
) -> Standing:
    """Sort `functions` by what `rows` and the features of `design` say of them."""
    standing = Standing()
    for function, variants in functions.items():
        stored = [row for row in rows if (row.design, row.function) == (design.name, function)]
        judged = [row for row in stored if row.verdict != SKIPPED]
        if judged:
            standing.ran[function] = judged
        elif reason := design.why_not_applicable(variants):
            standing.not_applicable[function] = reason
        elif len(stored) >= len(variants):
            standing.not_applicable[function] = stored[0].reason
        else:
            standing.not_run.append(function)
    return standing


def page_text(functions: Mapping[str, list[Needs]], rows: Sequence[Row]) -> str:
    """Return the page as Markdown."""
    standings = {name: standing_of(design, functions, rows) for name, design in DESIGNS.items()}
    blocks = ["# Results of each test", INTRODUCTION, _overview(standings)]
    for name, standing in standings.items():
        blocks += _blocks_of_design(DESIGNS[name], standing)
    return "\n\n".join(blocks) + "\n"


def _overview(standings: Mapping[str, Standing]) -> str:
    """Return the table that counts the test functions of each design."""
    columns = VERDICTS[::-1]
    lines = []
    for name, standing in standings.items():
        worst = Counter(
            min((row.verdict for row in rows), key=VERDICTS.index) for rows in standing.ran.values()
        )
        counts = [worst[verdict] for verdict in columns]
        counts += [len(standing.not_run), len(standing.not_applicable)]
        lines.append([f"[{name}](#{name})", *map(str, counts)])
    return _table(["design", *columns, "not run", "does not apply"], lines)


def _blocks_of_design(design: Design, standing: Standing) -> Iterator[str]:
    """Yield the heading of `design`, and the table of all its tests."""
    yield f"## {design.name}"
    if design.twin_of:
        yield f"This is the twin of {design.twin_of}, after `check --fixes --choose all`."
    lines = [
        [_name(row.test), row.verdict, row.outage_s, row.limit_s, row.acceleration, row.commit]
        for rows in standing.ran.values()
        for row in rows
    ]
    lines += [[_name(function), "not run"] for function in standing.not_run]
    lines += [
        [_name(function), f"does not apply: {reason}"]
        for function, reason in standing.not_applicable.items()
    ]
    yield _table(["test", "verdict", "outage", "limit", "acceleration", "commit"], lines)


def _name(test: str) -> str:
    """Return a test's id as its suite and its name, which `-k` finds."""
    suite, name = test.split("/")[1], test.rpartition("::test_")[2]
    return f"{suite}: `{name}`"


def _table(head: Sequence[str], lines: Sequence[Sequence[str]]) -> str:
    """Return a table in Markdown. A short line gets empty cells."""
    written = ["| " + " | ".join(cells) + " |" for cells in (head, *lines)]
    return "\n".join([written[0], "|---" * len(head) + "|", *written[1:]])
