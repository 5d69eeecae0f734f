"""The commands that a shell script would give, with its loops and functions written out.

Nothing is run, so no condition is known. A lone `if` is taken as true, as that is how scripts skip
what is there already. Any other command that depends on a condition is marked as unsure.
"""

import re
from collections import deque
from collections.abc import Iterator
from dataclasses import replace
from itertools import takewhile
from typing import NamedTuple

from quorate.site.read.shell_words import UNKNOWN, Command, Variables, commands
from quorate.site.read.source import Unreadable

MOST_COMMANDS, DEEPEST = 50_000, 20
ENDS = {"if": "fi", "case": "esac", "{": "}", **dict.fromkeys(("for", "while", "until"), "done")}
LEADING = ("if", "while", "until", "then", "do", "else", "elif", "{", "!")
"""Keywords that a command may follow in the same line."""
DECLARING = ("export", "local", "readonly", "declare", "typeset", "alias")
ASSIGNMENT = re.compile(r"[A-Za-z_]\w*(\[[^]]*\])?\+?=")
WRAPPERS = (
    "sudo",
    "doas",
    "env",
    "time",
    "timeout",
    "command",
    "exec",
    "eval",
    "ssh",
    "bash",
    "sh",
)
PROGRAM = re.compile(r"(sudo )?(\S*/)?(pcs|crm|crm_\w+|cibadmin)(\s|$)")
SUBSTITUTED = re.compile(
    r"\$\(((?:sudo )?(?:pcs|crm_(?:attribute|resource|standby)|cibadmin) [^()]*)\)"
)
"""A call whose output the script keeps. It may change something all the same."""


class Block(NamedTuple):
    """A command, or a keyword with all up to its end."""

    head: Command
    body: list[Block]


class Call(NamedTuple):
    """A command with its variables filled in."""

    command: Command
    branch: tuple[int, int] | None = None
    """If it depends on a condition: the line of that, and the number of the branch."""
    conditions: tuple[object, ...] = ()
    """Tells apart the ways that lead to it through `if`, `case`, `&&` and `||`."""


def calls(text: str) -> list[Call]:
    """Return the commands that the script `text` would run, with their variables filled in.

    Raises:
        Unreadable: it is too long or too deeply nested.
    """
    return [*_Script().follow(_parse_blocks(text), None, 0)]


def _parse_blocks(text: str, line: int = 1) -> list[Block]:
    """Return the blocks of the script `text`, whose first line has the number `line`."""
    moved = (replace(command, line=command.line + line - 1) for command in commands(text))
    waiting = deque(part for command in moved for part in _split_off_keywords(command))
    words = {command.words[0] for command in waiting}  # an `if` without any `fi` begins a sentence
    return _take_blocks(waiting, {word: end for word, end in ENDS.items() if end in words}, "", 0)


def _split_off_keywords(command: Command) -> Iterator[Command]:
    """Yield each leading keyword of `command`, such as `then`, as a command; then the rest."""
    words = command.words
    if words[1:] and (words[0] == "function" or re.fullmatch(r"\( *\)", words[1])):
        name, *words = [word for word in words if word != "function" and word[0] != "("] or [""]
        yield Command(command.line, ["function", name])
    if words[1:2] == [")"]:  # a pattern of `case`
        words = ["elif", *words[2:]]
    keywords = [*takewhile(LEADING.__contains__, words)]
    yield from (Command(command.line, [word], command.after) for word in keywords)
    if words := [word for word in words[len(keywords) :] if word not in ("(", ")")]:
        yield replace(command, words=words)


def _take_blocks(
    waiting: deque[Command], ends: dict[str, str], end: str, depth: int
) -> list[Block]:
    """Take commands from `waiting` up to the keyword `end`, and return them as nested blocks."""
    blocks: list[Block] = []
    _check_limits(depth)
    while waiting and (head := waiting.popleft()).words[0] != end:
        word = head.words[0]
        body = _take_blocks(waiting, ends, ends[word], depth + 1) if word in ends else []
        if word == "{" and blocks and blocks[-1].head.words[0] == "function":
            blocks[-1].body.extend(body)
        else:
            blocks.append(Block(head, body))
    return blocks


def _check_limits(depth: int, count: int = 0) -> None:
    """Raise Unreadable if `depth` or the `count` of commands is too high."""
    if depth > DEEPEST or count > MOST_COMMANDS:
        limits = f"over {MOST_COMMANDS} commands or {DEEPEST} levels"
        raise Unreadable(f"the script has {limits}; use the output of `pcs cluster cib`")


Branch = tuple[int, int] | None


class _Script:
    """The state of a shell while it follows a script: variables, functions and conditions."""

    def __init__(self) -> None:
        self.variables = Variables()
        self.functions: dict[str, list[Block]] = {}
        self.count = 0
        self.conditions: tuple[object, ...] = ()

    def follow(self, blocks: list[Block], branch: Branch, depth: int) -> Iterator[Call]:
        """Yield the calls that `blocks` make, with loops and functions written out."""
        for head, body in blocks:
            self.count += 1
            _check_limits(depth, self.count)
            match head.words:
                case ["function", name]:
                    self.functions[name] = body
                case ["for", name, "in", *items]:
                    for value in self.variables.words(items):
                        self.variables[name] = {"0": value}
                        yield from self.follow(body, branch, depth + 1)
                case [word, *_] if word in ENDS or word in LEADING:
                    yield from self._follow_branches(Block(head, body), branch, depth + 1)
                case _:
                    outer = self.conditions
                    if head.after in ("&&", "||"):
                        self.conditions += (head.line,)
                    yield from self._follow_command(head, branch, depth + 1)
                    self.conditions = outer

    def _follow_branches(self, block: Block, outer: Branch, depth: int) -> Iterator[Call]:
        """Yield the calls in all branches of `block`, each marked with its branch."""
        forks = [inner.head.words[0] in ("else", "elif") for inner in block.body]
        number, around = 0, self.conditions
        for inner, is_fork in zip(block.body, forks, strict=True):
            if is_fork:
                number += 1
            branch = (block.head.line, number) if any(forks) else None
            if block.head.words[0] in ("if", "case"):
                self.conditions = (*around, (block.head.line, number))
            yield from self.follow([inner], branch or outer, depth)
        self.conditions = around

    def _follow_command(self, command: Command, branch: Branch, depth: int) -> Iterator[Call]:
        """Yield the calls of one simple `command`, also through a function, sudo or ssh."""
        for substituted in SUBSTITUTED.findall(
            " ".join(word for word in command.words if word[0] != "'")
        ):
            first = _parse_blocks(substituted, command.line)[
                :1
            ]  # what follows it only reads its output
            yield from self.follow(first, branch, depth)
        words = self.variables.words(self._assign(command.words, sure=not branch))
        if words and words[0] in self.functions:
            yield from self._call_function(words, branch, depth)
        elif words:
            document = self.variables.document(command)
            program_indexes = [index for index, word in enumerate(words) if PROGRAM.match(word)]
            if words[0] in (*WRAPPERS, UNKNOWN) and program_indexes:
                words = words[program_indexes[0] :]
            if " " in words[0] and PROGRAM.match(words[0]):
                yield from self.follow(_parse_blocks(" ".join(words), command.line), branch, depth)
            elif document and {"ssh", "bash", "sh"} & {*words[:2]}:
                yield from self.follow(
                    _parse_blocks(document, command.document_line), branch, depth
                )
            else:
                output = self.variables.text(command.output)
                filled = replace(command, words=words, document=document, output=output)
                yield Call(filled, branch, self.conditions)

    def _assign(self, words: list[str], *, sure: bool) -> list[str]:
        """Apply the assignments that `words` begin with, and return the other words.

        Unless `sure`, the variables become unknown.
        """
        if words[0] == "read":
            self.variables.update({name: {"0": UNKNOWN} for name in words[1:]})
        if words == ["shift"]:
            self._set_arguments([*self.variables.get("@", {}).values()][1:])
            return []
        if words[0] in DECLARING:
            words = [*filter(ASSIGNMENT.match, words)]
        assignments = [*takewhile(ASSIGNMENT.match, words)]
        for word in assignments:
            self.variables.assign(word if sure else f"{word.partition('=')[0]}={UNKNOWN}")
        return words[len(assignments) :]

    def _call_function(self, words: list[str], branch: Branch, depth: int) -> Iterator[Call]:
        """Yield the calls of the shell function `words[0]`, with the other `words` as arguments."""
        outer = [*self.variables.get("@", {"1": UNKNOWN}).values()]
        self._set_arguments(words[1:])
        yield from self.follow(self.functions[words[0]], branch, depth)
        self._set_arguments(outer)

    def _set_arguments(self, words: list[str]) -> None:
        """Make `words` the positional parameters `$1`, `$2` and so on."""
        self.variables["@"] = {str(number): word for number, word in enumerate(words, start=1)}
