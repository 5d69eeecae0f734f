"""Reader of a safe subset of YAML 1.2, as people save it: no tags, aliases or duplicate keys."""

import re
import stat
from collections.abc import Callable
from functools import lru_cache
from pathlib import Path
from typing import Any

from ruamel.yaml import YAML, tokens
from ruamel.yaml.constructor import DuplicateKeyError
from ruamel.yaml.error import MarkedYAMLError
from ruamel.yaml.reader import ReaderError
from ruamel.yaml.scanner import Scanner

from quorate.encoding import text_of

LARGEST_KIB = 32
"""Size limit of a text. A plan has 8 KiB. Parsing a text of this size may take a second."""
DEEPEST = 20
"""Limit of nested levels. Hundreds of them exceed Python's recursion limit."""
BLANKS = re.compile(r"\xa0|(?<=:)\t+|\t+(?= *(#|\r|$))", re.MULTILINE)
"""What looks like a space, and is none for the parser. Web pages have no-break spaces."""
REFUSED: dict[type, str] = {
    tokens.AliasToken: "has an alias (`*`), write plain values",
    tokens.TagToken: "has a tag (`!`), write plain values",
    tokens.DirectiveToken: "has a directive (`%`), write plain values",
}
"""A few aliases can expand to billions of values. The others can select the types of YAML 1.1."""
OPENING = (
    *(tokens.BlockMappingStartToken, tokens.BlockSequenceStartToken),
    *(tokens.FlowMappingStartToken, tokens.FlowSequenceStartToken),
)
CLOSING = (tokens.BlockEndToken, tokens.FlowMappingEndToken, tokens.FlowSequenceEndToken)
MISTAKES = {
    "scanning a quoted scalar": "a quote is not closed, write it at the end of the text",
    "double-quoted scalar": "a quote is not closed or has a backslash, write single quotes",
    "flow mapping": "a brace `{` is not closed or lacks a comma, write `{a: 1, b: 2}`",
    "flow sequence": "a bracket `[` is not closed or lacks a comma, write `[a, b]`",
    "simple key": "no colon after the key, write `key: value`",
    "mapping values": "a colon or a blank too many, write each `key: value` below the last one",
    "<block end>": "a blank or a quote too many or too few, write each key below the last one",
    "sequence entries": "a dash too many, write `- value` in a line of its own",
    "node content": "a value or a closing bracket is missing, write it",
    "<document start>": "text follows a `]` or `}`, as in an INI file, write `key: value`",
    "single document": "a second document begins, write one",
    "unhashable key": "a key is no word, write `key: value`",
    "character '\\t'": "has a tab, write spaces",
    "cannot start any token": "a text may not begin like this, write quotes around it",
}
"""What a person can do, by words of the parser."""
BEGINS = [*MISTAKES][:5]
"""Mistakes that the parser notices lines later. It also tells where they begin."""


class NotPlain(ValueError):
    """A text is not in the accepted subset of YAML. The message is the reason, in one line."""


def parse(text: str, largest_kib: int = LARGEST_KIB) -> object:
    """Return the value of a YAML text: a number for `3`, a boolean for `true`, a text for `none`.

    Raises:
        NotPlain: the text is too large, not YAML, or not in the subset.
    """
    if len(text) > largest_kib * 1024:
        raise NotPlain(f"larger than {largest_kib} KiB, write less")
    try:
        return copied(_load_yaml(text))
    except DuplicateKeyError as error:
        raise NotPlain(_duplicate_key(error)) from None
    except ReaderError as error:
        line = text.count("\n", 0, error.position) + 1
        why = f"has the character #x{error.character:04x}, save the file as text in UTF-8"
        raise NotPlain(f"line {line}: {why}") from None
    except MarkedYAMLError as error:
        if fence := re.search(r"^(```|~~~)", text, re.MULTILINE):
            line = text.count("\n", 0, fence.start()) + 1
            raise NotPlain(f"line {line}: a code fence, remove the lines with {fence[1]}") from None
        raise NotPlain(_explain(error)) from None


def copied(value: Any) -> Any:
    """Return a copy of nested mappings and lists. `deepcopy` takes five times as long."""
    if isinstance(value, dict):
        return {key: copied(inner) for key, inner in value.items()}
    return [*map(copied, value)] if isinstance(value, list) else value


def read_text(
    file: Path, largest_kib: int = LARGEST_KIB, decode: Callable[[bytes], str] = text_of
) -> str:
    """Return the text of a regular file. A device may be endless, and a pipe is read only once.

    Raises:
        NotPlain: the file cannot be read, is too large, or is no text.
    """
    try:
        status = file.stat()
        if not stat.S_ISREG(status.st_mode) and not stat.S_ISDIR(status.st_mode):
            raise NotPlain("no regular file, name one")
        if status.st_size > 2 * largest_kib * 1024 + 2:  # as UTF-16
            raise NotPlain(f"larger than {largest_kib} KiB, write less")
        return BLANKS.sub(" ", decode(file.read_bytes()))
    except IsADirectoryError:
        raise NotPlain("is a folder, name a file") from None
    except PermissionError:
        raise NotPlain("cannot be read (Permission denied), change its owner or mode") from None
    except OSError as error:
        raise NotPlain(f"cannot be read ({error.strerror}), name a file that exists") from None


class _PlainScanner(Scanner):
    """Hands the parser only tokens of the subset."""

    _depth = 0

    def get_token(self) -> tokens.Token:
        """Return the next token. Raises NotPlain for an alias, tag, directive or deep nesting."""
        token: tokens.Token = super().get_token()
        if isinstance(token, OPENING):
            self._depth += 1
        elif isinstance(token, CLOSING):
            self._depth -= 1
        why = REFUSED.get(type(token))
        if not why and self._depth > DEEPEST:
            why = f"more than {DEEPEST} levels, write fewer"
        if why:
            raise NotPlain(f"line {token.start_mark.line + 1}: {why}")
        return token


@lru_cache(maxsize=64)
def _load_yaml(text: str) -> object:
    """Return the value in YAML 1.2: `1:30` and `yes` are texts, duplicate keys are errors.

    A run reads its plan and objectives several times, at a tenth of a second each.
    """
    yaml = YAML(typ="safe", pure=True)
    yaml.Scanner = _PlainScanner
    try:
        return yaml.load(text)
    except NotPlain:
        raise
    except ValueError:  # 5000 digits, or the 13th month
        raise NotPlain("no such number or date, write another value") from None


def _duplicate_key(error: DuplicateKeyError) -> str:
    """Return the message for `error`, with the line and the name of the repeated key."""
    key = re.match(r'found duplicate key "(.*?)"', str(error.problem))
    name = key[1] if key else "a key"
    return f"line {error.problem_mark.line + 1}: {name} is written twice, remove one of them"


def _explain(error: MarkedYAMLError) -> str:
    """Return the message for the parser's `error`: its line, and what to write."""
    parser_message = f"{error.context}: {error.problem}"
    known = next((words for words in MISTAKES if words in parser_message), "")
    begins = known in BEGINS and error.context_mark
    mark = error.context_mark if begins else error.problem_mark
    return f"line {mark.line + 1}: {MISTAKES.get(known, f'no YAML, {error.problem}')}"
