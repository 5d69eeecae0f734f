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
    """Yield the commands of a script, with their words as they are written."""
    text += "\n"
    at, line, redirect, row = 0, 1, "", [Command(1)]
    while token := TOKEN.search(text, at):
        command, at = row[-1], token.end()
        if token["word"] and not redirect:
            command.line = command.line if command.words else line
            command.words.append(token[0])
        elif token["word"] and redirect == ">":
            command.output = token[0]
        command.delimiter = token["document"] or command.delimiter
        redirect = redirect if token["space"] else token["redirect"]
        if token[0] == "\n":
            at = _take_documents(row, text, at, line + 1)
            yield from (one for one in row if one.words)
            row = []
        line += text.count("\n", token.start(), at)
        if token["end"]:
            row.append(Command(line, after=token[0]))
    yield from (one for one in row if one.words)


def _take_documents(row: list[Command], text: str, at: int, line: int) -> int:
    """Give a here-document to the last command of its pipeline. Return where it ends."""
    for command in [one for one in row if one.delimiter]:
        word = command.delimiter.strip("'\"\\")
        if end := re.compile(rf"^[ \t]*{word}[ \t]*\n", re.MULTILINE).search(text, at):
            reader = row[-1] if row[-1].after == "|" else command
            reader.document, reader.document_line = text[at : end.start()], line
            reader.delimiter, at = command.delimiter, end.end()
    return at


class Variables(dict[str, dict[str, str]]):
    """Each variable as an array. A plain one has the index 0."""

    def assign(self, word: str) -> None:
        """Follow `NAME=VALUE`, `NAME+=VALUE`, `NAME[KEY]=VALUE` or `NAME=(VALUES)`."""
        left, _, value = word.partition("=")
        name, _, key = left.rstrip("+]").partition("[")
        own = self[name] = {**self.get(name, {})}
        if not value.startswith("("):
            key = self.text(key) or "0"
            own[key] = (own.get(key, "") if left.endswith("+") else "") + self.text(value)
            return
        items = self.words([item for one in commands(value[1:-1]) for item in one.words])
        if not left.endswith("+"):
            own.clear()
        for item in items:
            keyed = re.fullmatch(r"\[(.+?)\]=(.*)", item)
            own[keyed[1] if keyed else str(len(own))] = keyed[2] if keyed else item

    def words(self, written: list[str]) -> list[str]:
        """Return words as a program would get them."""
        expanded = (self._expanded(one) for word in written for one in _choices(word))
        return [word for text in expanded for word in text.split(GAP) if word]

    def text(self, word: str) -> str:
        """Return a word that is not split."""
        return self._expanded(word).replace(GAP, " ")

    def document(self, command: Command) -> str:
        """Return a command's here-document. No line moves."""
        if not command.delimiter.isidentifier():
            return command.document
        lines = (IN_QUOTES.sub(self._in_quotes, one) for one in command.document.split("\n"))
        return "\n".join(lines).replace(GAP, " ")

    def _expanded(self, word: str) -> str:
        if len(text := PIECE.sub(self._piece, word)) > LONGEST:
            raise Unreadable(f"a word has over {LONGEST} characters; use `pcs cluster cib`")
        return text

    def _piece(self, found: re.Match[str]) -> str:
        text = found[0]
        if len(text) == 1 or text[0] in "<{":  # a lost quote, or a placeholder
            return UNKNOWN + (OPEN_QUOTE if len(text) == 1 else "")
        if text[0] == "'":
            return text[1:-1]
        if text[0] == '"':
            return UNKNOWN if "{{" in text else IN_QUOTES.sub(self._in_quotes, text[1:-1])
        return text[1].strip("\n") if text[0] == "\\" else re.sub(r"\s+", GAP, self._value(text))

    def _in_quotes(self, found: re.Match[str]) -> str:
        return found[0][1].strip("\n") if found[0][0] == "\\" else self._value(found[0])

    def _value(self, text: str) -> str:
        if count := re.fullmatch(r"(?:\$\(|`)seq (?:(\d{1,3}) )?(\d{1,3})[)`]", text):
            return " ".join(map(str, range(int(count[1] or 1), int(count[2]) + 1)))
        if (keys := re.fullmatch(r"\$\{!(\w+)\[[@*]\]\}", text)) and keys[1] in self:
            return GAP.join(self[keys[1]])
        if not (found := VARIABLE.fullmatch(text)):
            return UNKNOWN
        name, key, operator, default = found.groups("")
        if not name.isidentifier():
            name, key = "@", name
        if key in ("@", "*") and name in self:
            return (GAP if key == "@" else " ").join(self[name].values())
        value = self.get(name, {}).get(self.text(key) or "0")
        if not value and operator in ("-", "="):
            value = self.text(default)
            self.update({name: {"0": value}} if operator == "=" else {})
        return UNKNOWN if value is None else value


def _choices(word: str) -> list[str]:
    """Expand one `{a,b}` or `{1..3}`."""
    found = CHOICE.search(word)
    if not found or re.search(r"""["']""", word):
        return [word]
    if found[3]:
        items = found[3].split(",")
    else:
        width = len(found[1]) if found[1].startswith("0") else 1
        items = [f"{number:0{width}}" for number in range(int(found[1]), int(found[2]) + 1)]
    return [
        word[: found.start()] + item + CHOICE.sub(UNKNOWN, word[found.end() :]) for item in items
    ]
