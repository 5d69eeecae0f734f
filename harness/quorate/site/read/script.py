"""A script for pcs, crmsh or Pacemaker's tools, or a terminal's log of one, as steps."""

import re
from dataclasses import replace
from functools import partial
from itertools import zip_longest

from quorate.site.read import crm_text, other_programs, paste, shell
from quorate.site.read.draft import Draft, NotUnderstood, Repeated, Step
from quorate.site.read.pacemaker_tools import calls as tool_calls, options
from quorate.site.read.pcs import commands
from quorate.site.read.pcs.arguments import Arguments
from quorate.site.read.pcs.pushes import Pushes
from quorate.site.read.shell_words import OPEN_QUOTE, UNKNOWN, Command
from quorate.site.read.source import Place, Remark, Source
from quorate.site.secrets import SECRET

REST = re.compile(r"(op|meta|clone|promotable|master|setoptions|rule|monitor)(\s|$)|--[a-z]")
"""How the rest of a command begins whose backslash was lost."""
QUIET = ("set", "echo", "printf", "sleep", "exit", "true", "cd", "[", "[[", "test", "grep", ":")
ONLY_LOOKS = re.compile(
    r"(crm_mon|crm_verify|crm_simulate|date|hostname|cat|ls|less|head|tail|logger|read|export)\b"
    r"|(drbdadm|drbdsetup|systemctl|virsh) (status|show|dump|list|dumpxml|dominfo)\b"
)
ACTS = re.compile(
    r"(pcs|crm) (-\S+ )*(cluster (stop|disable|kill|destroy)|quorum expected-votes|acl|booth"
    r"|(stonith|node) (fence|confirm|sbd device)|qdevice (stop|disable|kill|destroy)"
    r"|resource (debug|restart))"
)
"""Commands that can harm a cluster, and leave its configuration as it is."""
MAY_BE_UNKNOWN = re.compile(rf"([\w-]*{SECRET}|login|user(name)?|description)=", re.IGNORECASE)
BEFORE_0_11 = re.compile(r"\bresource master | --master\b|cluster setup .*--name |resource show\b")
COLLECT = "`quorate collect` fetches what the cluster has"
UNFILLED = f"the file that it writes has values that only a run gives, and was not read; {COLLECT}"
GUESSED = "depends on a condition"
NOT_GIVEN = "has a value that the file does not give"
UNSET = f"{NOT_GIVEN}; write it out, or {COLLECT}"


class Script:
    """What a script does to a cluster."""

    def __init__(self, source: Source, crmsh: crm_text.Parser) -> None:
        self._file, self._crmsh, self._pushes = source.name, crmsh, Pushes()
        self._taken: dict[int, int] = {}
        """For each condition, the first branch that changes something."""
        self._last_change: Command | None = None
        self.others: list[int] = []
        """The lines that are for other programs."""
        self.unfollowed: list[Remark] = []
        """The commands that may change something, and are no step. They may have secrets."""
        self.written: list[Source] = []
        """The files that it writes from here-documents."""
        self.unchecked: list[str] = []
        self.not_read: list[str] = []
        """The here-documents that only a run would complete."""
        self._done: dict[str, tuple[object, ...]] = {}
        """The conditions under which each change was last read."""
        self._is_old = bool(BEFORE_0_11.search(source.text))
        self._has_copy = bool(re.search(r"^[^#\n]*\bCIB_(file|shadow)=", source.text, re.MULTILINE))
        calls = shell.calls(_continued(source.text))
        for call, after in zip_longest(calls, calls[1:]):
            if after and after.command.words[0] == "Error:" and "pcs" in call.command.words:
                self.unchecked.append(f"{self._file}:{call.command.line}: pcs has refused it")
            else:
                self._read(call)
        self.steps, self.in_vain = self._pushes.outcome()

    def _read(self, call: shell.Call) -> None:
        command, before = call.command, self._last_change
        place, program = Place(self._file, command.line), command.words[0].rpartition("/")[2]
        self._last_change, text = None, " ".join([program, *command.words[1:]])
        readers = {"pcs": self._pcs, "crm": self._crm} | dict.fromkeys(
            options.SPELLINGS, self._tool
        )
        only_looks = program in QUIET or ONLY_LOOKS.match(text)
        writes = command.output not in ("", "1", "2", "/dev/null")
        if ACTS.match(text) or (program not in readers and (writes or not only_looks)):
            self.unfollowed.append(Remark(place, f"{text} {command.output}"))
        if program in readers:
            is_other_way = before and command.after == "||"  # the first one is taken to succeed
            if not (is_other_way or self._is_repeated(call)):
                readers[program](place, call)
        elif before and command.after == ";" and re.match(r"[\w.-]+:\S", command.words[0]):
            self._refuse(place, "the command", "ends at a `;` in a value; put the value in quotes")
        elif REST.match(program) or "=" in command.words[0]:
            self._refuse(place, "this line", "is no command; end the line before it with `\\`")
        elif other_programs.changes_cluster([program, *command.words[1:]]):
            self._refuse(place, "this command", "is not read; use the output of `cibadmin -Q`")
        elif program not in QUIET:
            self._other(place, command)

    def _is_repeated(self, call: shell.Call) -> bool:
        """Return whether another condition has led to the same command. Only one may hold."""
        own = "\n".join([*call.command.words, call.command.document])
        earlier, self._done[own] = self._done.get(own), call.conditions
        return bool(earlier and call.conditions and earlier != call.conditions)

    def _other(self, place: Place, command: Command) -> None:
        text = "\n" * (command.document_line - 1) + command.document
        sources = paste.split(self._file, text).sources if command.document else []
        if not sources:
            self.others.append(command.line)
        elif UNKNOWN in text:
            self.not_read.append(f"{place}: {UNFILLED}")
        else:
            self.written += sources

    def _pcs(self, place: Place, call: shell.Call) -> None:
        given = Arguments.of(call.command.words[1:])
        if self._pushes.follow(place, given, call.command.output):
            return
        label, change, given = commands.look_up(self._as_its_version(place, given))
        if not change or not self._is_taken(place, label, call):
            return
        texts = [*given.words, *(text for name, text in given.flags.items() if name != "f")]
        unknown = [*filter(_is_unknown, texts)]
        if unknown:
            self._refuse(place, label, _why_unknown(unknown))
        if not any(UNKNOWN in word.partition("=")[0] for word in unknown):
            known = replace(given, words=[word for word in given.words if word not in unknown])
            apply = partial(_guessing, change) if call.conditions else change
            step = Step(place, label, lambda draft: apply(draft, known))
            self._pushes.add(step, given.flags.get("f", ""), in_cib=commands.is_in_cib(label))

    def _as_its_version(self, place: Place, given: Arguments) -> Arguments:
        """Before pcs 0.11, a move leaves a constraint behind."""
        if given.words[:2] != ["resource", "move"]:
            return given
        if self._is_old and given.words[3:]:
            return replace(given, words=["resource", "move-with-constraint", *given.words[2:]])
        self.unchecked.append(f"{place}: before pcs 0.11, this move leaves a constraint behind")
        return given

    def _crm(self, place: Place, call: shell.Call) -> None:
        command = call.command
        words = ["crm", *map(_for_crmsh, command.words[1:])]
        own = crm_text.statements(command.document, command.document_line)
        for one in own or [crm_text.Statement({place.line: " ".join(words)}, False)]:
            for step in self._crmsh.steps(self._file, [one]):
                if any(map(_is_unknown, one.text.split())):
                    self._refuse(step.place, "this command of crmsh", _why_unknown([one.text]))
                elif self._is_taken(step.place, step.label, call):
                    self._pushes.add(step)

    def _tool(self, place: Place, call: shell.Call) -> None:
        path, *words = call.command.words
        name = path.rpartition("/")[2]
        try:
            given = options.parse(name, words)
            if "xml-pipe" in given:
                given["xml-text"] = call.command.document
            if tool_calls.is_harmless(given) and UNKNOWN not in given["stray"]:
                return
            name = f"{name} --{given['command']}".removesuffix(" --")
            if tool_calls.ACTS.fullmatch(given["command"]):
                self.unfollowed.append(Remark(place, " ".join([name, *words])))
                self.unchecked.append(f"{place}: what `{name}` does to the running cluster")
            elif self._is_taken(place, f"`{name}`", call):
                self._require_known(given)
                self._pushes.add(Step(place, f"`{name}`", tool_calls.change_of(name, given)))
        except NotUnderstood as error:
            self._refuse(place, f"`{name}`", str(error))

    def _require_known(self, given: options.Options) -> None:
        parameter = f"{given.get('set-parameter')}="
        texts = (parameter * (key == "parameter-value") + text for key, text in given.items())
        if unknown := [*filter(_is_unknown, texts)]:
            raise NotUnderstood(_why_unknown(unknown))
        if self._has_copy:
            raise NotUnderstood("may change only a copy of the CIB; check that copy instead")

    def _is_taken(self, place: Place, label: str, call: shell.Call) -> bool:
        self._last_change = call.command
        if call.branch and self._taken.setdefault(*call.branch) != call.branch[1]:
            self._refuse(place, label, f"{GUESSED}, and only the first branch was read; {COLLECT}")
            return False
        return True

    def _refuse(self, place: Place, label: str, why: str) -> None:
        self._pushes.add(Step(place, label, partial(_raise, why)), in_cib=False)


def _is_unknown(word: str) -> bool:
    return OPEN_QUOTE in word or (UNKNOWN in word and not MAY_BE_UNKNOWN.match(word))


def _why_unknown(words: list[str]) -> str:
    return "has an open quote; close it" if OPEN_QUOTE in "".join(words) else UNSET


def _guessing(change: commands.Change, draft: Draft, given: Arguments) -> None:
    """Follow a command that a run may skip, so that nobody knows whether pcs would refuse it."""
    try:
        change(draft, given)
    except Repeated:
        raise NotUnderstood(f"{GUESSED}, and an earlier one was read; {COLLECT}") from None


def _raise(why: str, _: Draft) -> None:
    raise NotUnderstood(why)


def _for_crmsh(word: str) -> str:
    return re.sub(r'^([\w-]+)=([^"]*[ ;][^"]*)$', r'\1="\2"', word)


def _continued(text: str) -> str:
    """Put back the backslashes that a mail has lost. In a real script they are really missing."""
    lines, in_command = text.split("\n"), False
    variables = {*re.findall(r"\$\{?!?(\w+)", text)}
    for number, line in enumerate(map(str.strip, lines)):
        pair = re.match(r"([a-z][\w-]*)=(?!\(|\$[(?])", line)
        is_rest = REST.match(line) or (pair and pair[1] not in variables)
        if in_command and lines[number - 1].rstrip().endswith("\\"):
            continue
        if in_command and is_rest and text.startswith("#!"):
            lines[number] = f"op {line}"  # so that it is named, and not taken for a variable
        elif in_command and is_rest:
            lines[number - 1] += " \\"
        else:
            in_command = bool(shell.PROGRAM.match(line)) and "<<" not in line
    return "\n".join(lines)
