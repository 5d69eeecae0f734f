"""A script for pcs, crmsh or Pacemaker's tools, or a terminal's log of one, as steps."""

import re
from dataclasses import replace
from functools import partial
from itertools import zip_longest

from quorate.site.read import crm_text, other_programs, paste, shell
from quorate.site.read.draft import Draft, NeedsRun, NotUnderstood, Repeated, Step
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
UNSET = f"has a value that the file does not give; write it out, or {COLLECT}"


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
        calls = shell.calls(_restore_backslashes(source.text))
        for call, after in zip_longest(calls, calls[1:]):
            if after and after.command.words[0] == "Error:" and "pcs" in call.command.words:
                self.unchecked.append(f"{self._file}:{call.command.line}: pcs has refused it")
            else:
                self._read_call(call)
        self.steps, self.in_vain = self._pushes.outcome()

    def _read_call(self, call: shell.Call) -> None:
        """Pass `call` to the reader of its program, or note why it is not followed."""
        command, before = call.command, self._last_change
        place, program = Place(self._file, command.line), command.words[0].rpartition("/")[2]
        self._last_change = None
        text = " ".join([program, *command.words[1:]])
        readers = {"pcs": self._read_pcs, "crm": self._read_crm}
        readers |= dict.fromkeys(options.SPELLINGS, self._read_pacemaker_tool)
        only_looks = program in QUIET or ONLY_LOOKS.match(text)
        writes = command.output not in ("", "1", "2", "/dev/null")
        if ACTS.match(text) or (program not in readers and (writes or not only_looks)):
            self.unfollowed.append(Remark(place, f"{text} {command.output}"))
        if program in readers:
            is_other_way = before and command.after == "||"  # the first one is taken to succeed
            if not (is_other_way or self._is_repeated(call)):
                readers[program](place, call)
        elif before and command.after == ";" and re.match(r"[\w.-]+:\S", command.words[0]):
            why = "ends at a `;` in a value; put the value in quotes"
            self._refuse(place, "the command", NotUnderstood(why))
        elif REST.match(program) or "=" in command.words[0]:
            why = "is no command; end the line before it with `\\`"
            self._refuse(place, "this line", NotUnderstood(why))
        elif other_programs.changes_cluster([program, *command.words[1:]]):
            why = "is not read; use the output of `cibadmin -Q`"
            self._refuse(place, "this command", NotUnderstood(why))
        elif program not in QUIET:
            self._read_other_program(place, command)

    def _is_repeated(self, call: shell.Call) -> bool:
        """Return whether the command of `call` was already seen under another shell condition.

        Only one may hold.
        """
        text = "\n".join([*call.command.words, call.command.document])
        earlier = self._done.get(text)
        self._done[text] = call.conditions
        return bool(earlier and call.conditions and earlier != call.conditions)

    def _read_other_program(self, place: Place, command: Command) -> None:
        """Keep a configuration in the here-document of `command`, or note its line as other."""
        text = "\n" * (command.document_line - 1) + command.document
        sources = paste.split(self._file, text).sources if command.document else []
        if not sources:
            self.others.append(command.line)
        elif UNKNOWN in text:
            self.not_read.append(f"{place}: {UNFILLED}")
        else:
            self.written += sources

    def _read_pcs(self, place: Place, call: shell.Call) -> None:
        """Add the step for a `call` of pcs, without the words whose values are unknown."""
        arguments = Arguments.of(call.command.words[1:])
        if self._pushes.follow(place, arguments, call.command.output):
            return
        label, change, arguments = commands.find_command(
            self._adapt_move_to_version(place, arguments)
        )
        if not change or not self._take_branch(place, label, call):
            return
        texts = [*arguments.words, *(text for name, text in arguments.flags.items() if name != "f")]
        unknown = [*filter(_is_unknown, texts)]
        if unknown:
            self._refuse(place, label, _why_unknown(unknown))
        if not any(UNKNOWN in word.partition("=")[0] for word in unknown):
            known = replace(
                arguments, words=[word for word in arguments.words if word not in unknown]
            )
            apply = partial(_apply_conditional, change) if call.conditions else change
            step = Step(place, label, lambda draft: apply(draft, known))
            self._pushes.add(step, arguments.flags.get("f", ""), in_cib=commands.is_in_cib(label))

    def _adapt_move_to_version(self, place: Place, arguments: Arguments) -> Arguments:
        """Return `arguments`, with a move of pcs before 0.11 as one that leaves a constraint."""
        if arguments.words[:2] != ["resource", "move"]:
            return arguments
        if self._is_old and arguments.words[3:]:
            return replace(
                arguments, words=["resource", "move-with-constraint", *arguments.words[2:]]
            )
        self.unchecked.append(f"{place}: before pcs 0.11, this move leaves a constraint behind")
        return arguments

    def _read_crm(self, place: Place, call: shell.Call) -> None:
        """Add the steps for a `call` of crm, from its here-document or else from its words."""
        command = call.command
        words = ["crm", *map(_quote_for_crmsh, command.words[1:])]
        in_document = crm_text.statements(command.document, command.document_line)
        for statement in in_document or [crm_text.Statement({place.line: " ".join(words)}, False)]:
            for step in self._crmsh.steps(self._file, [statement]):
                if any(map(_is_unknown, statement.text.split())):
                    self._refuse(
                        step.place, "this command of crmsh", _why_unknown([statement.text])
                    )
                elif self._take_branch(step.place, step.label, call):
                    self._pushes.add(step)

    def _read_pacemaker_tool(self, place: Place, call: shell.Call) -> None:
        """Add the step for a `call` of cibadmin, crm_attribute, crm_standby or crm_resource."""
        path, *words = call.command.words
        name = path.rpartition("/")[2]
        try:
            parsed = options.parse(name, words)
            if "xml-pipe" in parsed:
                parsed["xml-text"] = call.command.document
            if tool_calls.is_harmless(parsed) and UNKNOWN not in parsed["stray"]:
                return
            name = f"{name} --{parsed['command']}".removesuffix(" --")
            if tool_calls.ACTS.fullmatch(parsed["command"]):
                self.unfollowed.append(Remark(place, " ".join([name, *words])))
                self.unchecked.append(f"{place}: what `{name}` does to the running cluster")
            elif self._take_branch(place, f"`{name}`", call):
                self._require_known(parsed)
                self._pushes.add(Step(place, f"`{name}`", tool_calls.change_of(name, parsed)))
        except NotUnderstood as error:
            self._refuse(place, f"`{name}`", error)

    def _require_known(self, parsed: options.Options) -> None:
        """Raise NotUnderstood if a value in `parsed` is unknown, or a CIB file may be meant."""
        parameter = f"{parsed.get('set-parameter')}="
        texts = (
            parameter + text if key == "parameter-value" else text for key, text in parsed.items()
        )
        if unknown := [*filter(_is_unknown, texts)]:
            raise _why_unknown(unknown)
        if self._has_copy:
            raise NotUnderstood("may change only a copy of the CIB; check that copy instead")

    def _take_branch(self, place: Place, label: str, call: shell.Call) -> bool:
        """Return False if `call` is in a later branch than the first that changes something.

        Such a call of an `if` or a `case` is reported as not understood.

        If not, refuse it.
        """
        self._last_change = call.command
        if call.branch and self._taken.setdefault(*call.branch) != call.branch[1]:
            why = f"{GUESSED}, and only the first branch was read; {COLLECT}"
            self._refuse(place, label, NeedsRun(why))
            return False
        return True

    def _refuse(self, place: Place, label: str, why: NotUnderstood) -> None:
        """Add a step that reports the command `label` at `place` as not understood, for `why`."""
        self._pushes.add(Step(place, label, partial(_raise_not_understood, why)), in_cib=False)


def _is_unknown(word: str) -> bool:
    """Return whether `word` has an open quote, or a value that matters and only a run gives."""
    return OPEN_QUOTE in word or (UNKNOWN in word and not MAY_BE_UNKNOWN.match(word))


def _why_unknown(words: list[str]) -> NotUnderstood:
    """Return the error for `words` with an open quote or an unknown value."""
    if OPEN_QUOTE in "".join(words):
        return NotUnderstood("has an open quote; close it")
    return NeedsRun(UNSET)


def _apply_conditional(change: commands.Change, draft: Draft, arguments: Arguments) -> None:
    """Apply the pcs `change` of a conditional command; a repeated id is then only not understood.

    A run may skip the command, so nobody knows whether pcs would refuse it.
    """
    try:
        change(draft, arguments)
    except Repeated:
        raise NeedsRun(f"{GUESSED}, and an earlier one was read; {COLLECT}") from None


def _raise_not_understood(why: NotUnderstood, _: Draft) -> None:
    """Raise the error `why`. This is the step of a refused command."""
    raise why


def _quote_for_crmsh(word: str) -> str:
    """Return `word` with quotes around a value that has a space or `;`, as in `a="b c"`."""
    return re.sub(r'^([\w-]+)=([^"]*[ ;][^"]*)$', r'\1="\2"', word)


def _restore_backslashes(text: str) -> str:
    """Return `text` with the backslashes that a mail has lost. A real script really lacks them."""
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
