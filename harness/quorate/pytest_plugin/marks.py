"""A misspelt mark after `-m`. pytest would run no test, or after `not` too many."""

import re
from collections.abc import Iterator, Sequence
from difflib import get_close_matches

import pytest

WORD = re.compile(r"\w+")
ARGUMENTS = re.compile(r"(?<=\w)(?<!\bnot)(?<!\band)(?<!\bor)\([^)]*\)")
OPERATORS = {"and", "or", "not"}


def misspelt(config: pytest.Config, items: Sequence[pytest.Item]) -> Iterator[str]:
    """Yield a hint for each unknown mark after `-m` that resembles a registered or used one.

    One that resembles none may be that of other tests.
    """
    registered = (re.split(r"[:(]", line)[0].strip() for line in config.getini("markers"))
    used = (mark.name for item in items for mark in item.iter_markers())
    known = {*registered, *used}
    for word in WORD.findall(ARGUMENTS.sub("", config.option.markexpr)):
        if word not in known | OPERATORS:
            for meant in get_close_matches(word.lower(), known, n=1, cutoff=0.8):
                yield f"-m: no test has the mark {word}; did you mean {meant}?"
