"""The words of a shell script: quotes, variables and here-documents. Nothing is run."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field

from quorate.site.read.source import Unreadable

UNKNOWN = "\ufffc"
"""Stands for what only a run of the script would tell."""
OPEN_QUOTE = "\ufffb"
GAP = "\0"
"""Separates the words that one word expands to."""
LONGEST = 2**16
BRACKETS = r"\((?:[^()]|\([^()]{0,999}+\)){0,9999}+\)"
EXPANSION = rf"\${BRACKETS}|`[^`\n]*`|\$\{{[^}}\n]{{0,999}}\}}|\$(?:[A-Za-z_]\w*|[\d@*?#$!])"
QUOTED = rf"""'(?:[^'\n]|\n(?![ \t]*pcs ))*+'|"(?:\\.|{EXPANSION}|[^"\n]|\n(?![ \t]*pcs ))*+\""""
"""A quote that is never closed, as in a sentence, must not swallow the next command."""
TOKEN = re.compile(
    r"(?P<space>[ \t]+|\\[ \t]*\n|#[^\n]*)|(?P<end>\n|;;|&&|\|\||[;|]|&(?!>))"
    r"|<<-? *(?P<document>['\"\\]?\w+['\"]?)|(?P<redirect>[\d&]?>[>&]?|<<<|<(?![\w -]+>))"
    rf"|(?P<word>(?:={BRACKETS}|{QUOTED}|{EXPANSION}|<[\w -]+>|\\\n(?=\S)|\\(?![ \t]*\n)."
    r"|[^\s;&|<>()\\])++|\( *\)|[()])",
    re.DOTALL,
)
PIECE = re.compile(rf"""{QUOTED}|{EXPANSION}|\\.|<[\w -]+>|\{{\{{|["']""", re.DOTALL)
IN_QUOTES = re.compile(rf'\\[$`"\\\n]|{EXPANSION}')
VARIABLE = re.compile(r"\$\{?(\w+|[@*])(?:\[([^]]+)\])?(?::?([-=?])([^}]*))?\}?")
CHOICE = re.compile(r"(?<!\$)\{(?:(\d{1,3})\.\.(\d{1,3})|([\w.-]*(?:,[\w.-]*)+))\}")


@dataclass
class Command:
    """A simple command."""

    line: int
    words: list[str] = field(default_factory=list)
    after: str = "\n"
    """The operator before it."""
    output: str = ""
    """The file that it writes to."""
    document: str = ""
    document_line: int = 0
    delimiter: str = ""


def commands(text: str) -> Iterator[Command]:
    """Yield the simple commands of the script `text`, with their words as they are written."""
    text += "\n"
    offset, line, redirect, row = 0, 1, "", [Command(1)]
    while token := TOKEN.search(text, offset):
        command, offset = row[-1], token.end()
        if token["word"] and not redirect:
            command.line = command.line if command.words else line
            command.words.append(token[0])
        elif token["word"] and redirect == ">":
            command.output = token[0]
        command.delimiter = token["document"] or command.delimiter
        redirect = redirect if token["space"] else token["redirect"]
        if token[0] == "\n":
            offset = _take_documents(row, text, offset, line + 1)
            yield from (finished for finished in row if finished.words)
            row = []
        line += text.count("\n", token.start(), offset)
        if token["end"]:
            row.append(Command(line, after=token[0]))
    yield from (finished for finished in row if finished.words)


def _take_documents(row: list[Command], text: str, offset: int, line: int) -> int:
    """Give the commands in `row` their here-documents at `offset` of `text`; return their end.

    A here-document goes to the last command of its pipeline.
    """
    for command in [command for command in row if command.delimiter]:
        word = command.delimiter.strip("'\"\\")
        if end := re.compile(rf"^[ \t]*{word}[ \t]*\n", re.MULTILINE).search(text, offset):
            reader = row[-1] if row[-1].after == "|" else command
            reader.document, reader.document_line = text[offset : end.start()], line
            reader.delimiter, offset = command.delimiter, end.end()
    return offset


class Variables(dict[str, dict[str, str]]):
    """Each variable as an array. A plain one has the index 0."""

    def assign(self, word: str) -> None:
        """Apply the `word` `NAME=VALUE`, `NAME+=VALUE`, `NAME[KEY]=VALUE` or `NAME=(VALUES)`."""
        left, _, value = word.partition("=")
        name, _, key = left.rstrip("+]").partition("[")
        array = self[name] = {**self.get(name, {})}
        if not value.startswith("("):
            key = self.text(key) or "0"
            array[key] = (array.get(key, "") if left.endswith("+") else "") + self.text(value)
            return
        elements = self.words(
            [element for command in commands(value[1:-1]) for element in command.words]
        )
        if not left.endswith("+"):
            array.clear()
        for element in elements:
            keyed = re.fullmatch(r"\[(.+?)\]=(.*)", element)
            if keyed:
                array[keyed[1]] = keyed[2]
            else:
                array[str(len(array))] = element

    def words(self, written: list[str]) -> list[str]:
        """Return the `written` words as a program would get them: expanded, split and unquoted."""
        expanded = (
            self._expand_word(choice) for word in written for choice in _expand_braces(word)
        )
        return [word for text in expanded for word in text.split(GAP) if word]

    def text(self, word: str) -> str:
        """Return `word` expanded and unquoted, but not split."""
        return self._expand_word(word).replace(GAP, " ")

    def document(self, command: Command) -> str:
        """Return the here-document of `command` with its variables filled in. No line moves."""
        if not command.delimiter.isidentifier():
            return command.document
        lines = (
            IN_QUOTES.sub(self._expand_in_quotes, line) for line in command.document.split("\n")
        )
        return "\n".join(lines).replace(GAP, " ")

    def _expand_word(self, word: str) -> str:
        """Return `word` expanded and unquoted, with `GAP` where a shell would split it."""
        if len(text := PIECE.sub(self._expand_piece, word)) > LONGEST:
            raise Unreadable(f"a word has over {LONGEST} characters; use `pcs cluster cib`")
        return text

    def _expand_piece(self, piece: re.Match[str]) -> str:
        """Return the text for a `piece` of a word: a quoted string, an escape or an expansion."""
        text = piece[0]
        if len(text) == 1:  # a lost quote
            return UNKNOWN + OPEN_QUOTE
        if text[0] in "<{":  # a placeholder
            return UNKNOWN
        if text[0] == "'":
            return text[1:-1]
        if text[0] == '"':
            return UNKNOWN if "{{" in text else IN_QUOTES.sub(self._expand_in_quotes, text[1:-1])
        if text[0] == "\\":
            return text[1].strip("\n")
        return re.sub(r"\s+", GAP, self._expansion_value(text))

    def _expand_in_quotes(self, piece: re.Match[str]) -> str:
        """Return what an escape or an expansion inside double quotes stands for."""
        return piece[0][1].strip("\n") if piece[0][0] == "\\" else self._expansion_value(piece[0])

    def _expansion_value(self, text: str) -> str:
        """Return the value of the expansion `text`, as `${A:-b}` or `$(seq 3)`, or `UNKNOWN`."""
        if count := re.fullmatch(r"(?:\$\(|`)seq (?:(\d{1,3}) )?(\d{1,3})[)`]", text):
            return " ".join(map(str, range(int(count[1] or 1), int(count[2]) + 1)))
        if (keys := re.fullmatch(r"\$\{!(\w+)\[[@*]\]\}", text)) and keys[1] in self:
            return GAP.join(self[keys[1]])
        if not (variable := VARIABLE.fullmatch(text)):
            return UNKNOWN
        name, key, operator, default = variable.groups("")
        if not name.isidentifier():
            name, key = "@", name
        if key in ("@", "*") and name in self:
            return (GAP if key == "@" else " ").join(self[name].values())
        value = self.get(name, {}).get(self.text(key) or "0")
        if not value and operator in ("-", "="):
            value = self.text(default)
            if operator == "=":
                self[name] = {"0": value}
        return UNKNOWN if value is None else value


def _expand_braces(word: str) -> list[str]:
    """Return the words for the first `{a,b}` or `{1..3}` in `word`. A later one is unknown."""
    braces = CHOICE.search(word)
    if not braces or re.search(r"""["']""", word):
        return [word]
    if braces[3]:
        choices = braces[3].split(",")
    else:
        width = len(braces[1]) if braces[1].startswith("0") else 1
        choices = [f"{number:0{width}}" for number in range(int(braces[1]), int(braces[2]) + 1)]
    return [
        word[: braces.start()] + choice + CHOICE.sub(UNKNOWN, word[braces.end() :])
        for choice in choices
    ]
