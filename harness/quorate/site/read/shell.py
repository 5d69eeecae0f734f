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
    """Return what a script would do.

    Raises:
        Unreadable: it is too long or too deeply nested.
    """
    return [*_Script().follow(_parsed(text), None, 0)]


def _parsed(text: str, line: int = 1) -> list[Block]:
    moved = (replace(one, line=one.line + line - 1) for one in commands(text))
    waiting = deque(part for one in moved for part in _keywords_apart(one))
    words = {one.words[0] for one in waiting}  # an `if` without any `fi` begins a sentence
    return _blocks(waiting, {word: end for word, end in ENDS.items() if end in words}, "", 0)


def _keywords_apart(command: Command) -> Iterator[Command]:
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


def _blocks(waiting: deque[Command], ends: dict[str, str], end: str, depth: int) -> list[Block]:
    found: list[Block] = []
    _limit(depth)
    while waiting and (head := waiting.popleft()).words[0] != end:
        word = head.words[0]
        body = _blocks(waiting, ends, ends[word], depth + 1) if word in ends else []
        if word == "{" and found and found[-1].head.words[0] == "function":
            found[-1].body.extend(body)
        else:
            found.append(Block(head, body))
    return found


def _limit(depth: int, count: int = 0) -> None:
    if depth > DEEPEST or count > MOST_COMMANDS:
        limits = f"over {MOST_COMMANDS} commands or {DEEPEST} levels"
        raise Unreadable(f"the script has {limits}; use the output of `pcs cluster cib`")


Branch = tuple[int, int] | None


class _Script:
    def __init__(self) -> None:
        self.variables = Variables()
        self.functions: dict[str, list[Block]] = {}
        self.count = 0
        self.conditions: tuple[object, ...] = ()

    def follow(self, blocks: list[Block], branch: Branch, depth: int) -> Iterator[Call]:
        for head, body in blocks:
            self.count += 1
            _limit(depth, self.count)
            match head.words:
                case ["function", name]:
                    self.functions[name] = body
                case ["for", name, "in", *items]:
                    for item in self.variables.words(items):
                        self.variables[name] = {"0": item}
                        yield from self.follow(body, branch, depth + 1)
                case [word, *_] if word in ENDS or word in LEADING:
                    yield from self._branches(Block(head, body), branch, depth + 1)
                case _:
                    outer = self.conditions
                    self.conditions += (head.line,) * (head.after in ("&&", "||"))
                    yield from self._simple(head, branch, depth + 1)
                    self.conditions = outer

    def _branches(self, block: Block, outer: Branch, depth: int) -> Iterator[Call]:
        forks = [one.head.words[0] in ("else", "elif") for one in block.body]
        number, around = 0, self.conditions
        for one, is_fork in zip(block.body, forks, strict=True):
            number += is_fork
            branch = (block.head.line, number) if any(forks) else None
            if block.head.words[0] in ("if", "case"):
                self.conditions = (*around, (block.head.line, number))
            yield from self.follow([one], branch or outer, depth)
        self.conditions = around

    def _simple(self, command: Command, branch: Branch, depth: int) -> Iterator[Call]:
        for own in SUBSTITUTED.findall(" ".join(w for w in command.words if w[0] != "'")):
            first = _parsed(own, command.line)[:1]  # what follows it only reads its output
            yield from self.follow(first, branch, depth)
        words = self.variables.words(self._assign(command.words, sure=not branch))
        if words and words[0] in self.functions:
            yield from self._call(words, branch, depth)
        elif words:
            document = self.variables.document(command)
            inner = [n for n, word in enumerate(words) if PROGRAM.match(word)]
            if words[0] in (*WRAPPERS, UNKNOWN) and inner:
                words = words[inner[0] :]
            if " " in words[0] and PROGRAM.match(words[0]):
                yield from self.follow(_parsed(" ".join(words), command.line), branch, depth)
            elif document and {"ssh", "bash", "sh"} & {*words[:2]}:
                yield from self.follow(_parsed(document, command.document_line), branch, depth)
            else:
                output = self.variables.text(command.output)
                filled = replace(command, words=words, document=document, output=output)
                yield Call(filled, branch, self.conditions)

    def _assign(self, words: list[str], *, sure: bool) -> list[str]:
        """Follow the assignments of a command, and return its other words."""
        if words[0] == "read":
            self.variables.update({name: {"0": UNKNOWN} for name in words[1:]})
        if words == ["shift"]:
            self._set_arguments([*self.variables.get("@", {}).values()][1:])
            return []
        if words[0] in DECLARING:
            words = [*filter(ASSIGNMENT.match, words)]
        own = [*takewhile(ASSIGNMENT.match, words)]
        for word in own:
            self.variables.assign(word if sure else f"{word.partition('=')[0]}={UNKNOWN}")
        return words[len(own) :]

    def _call(self, words: list[str], branch: Branch, depth: int) -> Iterator[Call]:
        outer = [*self.variables.get("@", {"1": UNKNOWN}).values()]
        self._set_arguments(words[1:])
        yield from self.follow(self.functions[words[0]], branch, depth)
        self._set_arguments(outer)

    def _set_arguments(self, words: list[str]) -> None:
        self.variables["@"] = {str(number): word for number, word in enumerate(words, start=1)}
