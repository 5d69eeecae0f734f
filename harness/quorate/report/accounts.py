"""The first lines of `quorate explain`: what was read, and what was not."""

import re
from collections.abc import Iterator

from quorate.incident.account import MOST_OTHERS, SAVE_AS, Account
from quorate.text import counted, named


def amount_read(account: Account) -> str:
    """Return how many lines and files were read. Only this sentence names the folder."""
    lines = counted(sum(account.lines.values()), "line")
    if len(account.lines) == 1 and not account.settings:
        return f"Read {lines} of {next(iter(account.lines))}."
    sentence = f"Read {lines} of {counted(len(account.lines), 'log')}"
    if account.settings:
        files = counted(account.settings, "file")
        sentence += f", and {files} of the configuration and the scheduler"
    if not account.folder:
        return f"{sentence}."
    comma = "," if account.settings else ""
    return f"{sentence}{comma} in {account.folder}"


def reading_gaps(account: Account) -> Iterator[tuple[str, str]]:
    """Yield a sentence about each file that was not read wholly, with a sample line or ""."""
    for count, (place, text) in list(account.lost.values())[:MOST_OTHERS]:
        name, number = account.short(place)
        yield f"{name}: {counted(count, 'line')} not understood, first line {number}", cut(text)
    if len(account.lost) > MOST_OTHERS:
        more_logs = counted(len(account.lost) - MOST_OTHERS, "more log")
        yield f"Lines of {more_logs} were not understood; see --json.", ""
    quoted_files = [file for file in account.others if file.first_line][: 2 * MOST_OTHERS]
    for file in quoted_files:
        why = f"its form is unknown; {SAVE_AS}" if file.is_log else "it is no log"
        yield f"{file.name.removeprefix(account.folder)} gave no line: {why}", cut(file.first_line)
    for problem in account.unread:
        yield problem.removeprefix(account.folder), ""
    other_files = [file for file in account.others if file not in quoted_files]
    if other_files:
        names = named([file.name.removeprefix(account.folder) for file in other_files], MOST_OTHERS)
        if len(other_files) > MOST_OTHERS:
            names += "; --json names all"
        yield f"No line of a log is in {names}.", ""


def cut(text: str, longest: int = 160) -> str:
    """Return the beginning of a line, without the spaces that align its columns."""
    text = re.sub(" {3,}", " ", text)
    return f"{text[:longest]} ..." if len(text) > longest else text
