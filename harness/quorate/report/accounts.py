"""The first lines of `quorate explain`: what was read, and what was not."""

import re
from collections.abc import Iterator

from quorate.incident.account import MOST_OTHERS, SAVE_AS, Account
from quorate.text import counted, named


def amount(given: Account) -> str:
    """Return how much was read. Only this sentence names the folder."""
    lines = counted(sum(given.lines.values()), "line")
    logs = counted(len(given.lines), "log")
    if len(given.lines) == 1 and not given.settings:
        return f"Read {lines} of {next(iter(given.lines))}."
    more = f", and {counted(given.settings, 'file')} of the configuration and the scheduler"
    return f"Read {lines} of {logs}{more * bool(given.settings)}" + (
        f"{',' * bool(given.settings)} in {given.folder}" if given.folder else "."
    )


def gaps(given: Account) -> Iterator[tuple[str, str]]:
    """Yield a sentence about each file that was not read, or not wholly, and a line of it."""
    for count, (place, text) in [*given.lost.values()][:MOST_OTHERS]:
        name, number = given.short(place)
        yield f"{name}: {counted(count, 'line')} not understood, first line {number}", cut(text)
    if more := [*given.lost][MOST_OTHERS:]:
        yield f"Lines of {counted(len(more), 'more log')} were not understood; see --json.", ""
    shown = [file for file in given.others if file.first_line][: 2 * MOST_OTHERS]
    for file in shown:
        why = f"its form is unknown; {SAVE_AS}" if file.is_log else "it is no log"
        yield f"{file.name.removeprefix(given.folder)} gave no line: {why}", cut(file.first_line)
    yield from ((line.removeprefix(given.folder), "") for line in given.unread)
    rest = [file.name.removeprefix(given.folder) for file in given.others if file not in shown]
    if rest:
        listed = named(rest, MOST_OTHERS) + "; --json names all" * (len(rest) > MOST_OTHERS)
        yield (
            f"No line of a log is in {listed}.",
            "",
        )


def cut(text: str, longest: int = 160) -> str:
    """Return the beginning of a line, without the spaces that align its columns."""
    text = re.sub(" {3,}", " ", text)
    return f"{text[:longest]} ..." if text[longest:] else text
