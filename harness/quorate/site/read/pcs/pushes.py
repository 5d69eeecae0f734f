"""`pcs -f FILE` changes a copy of the CIB. Only `pcs cluster cib-push` brings it to the cluster."""

from pathlib import PurePosixPath

from quorate.site.read.draft import Draft, NotUnderstood, Step
from quorate.site.read.pcs.arguments import Arguments
from quorate.site.read.source import Place, Remark


class Pushes:
    """Which steps of a script reach the cluster. Each is known by its number."""

    def __init__(self) -> None:
        self._steps: list[Step] = []
        self._live: set[int] = set()
        self._lasting: set[int] = set()
        """Those that no push undoes."""
        self._undone: set[int] = set()
        self._files: dict[str, set[int]] = {}
        self._copies: set[str] = set()
        """The files that began as a copy of the cluster's CIB."""
        self._has_pushed = False

    def add(self, step: Step, file: str = "", *, in_cib: bool = True) -> None:
        """Note `step` for the live cluster, or for `file` if the command has `-f`."""
        step_numbers = (
            self._files.setdefault(PurePosixPath(file).name, set()) if file else self._live
        )
        if not in_cib:
            step_numbers = self._lasting
        step_numbers.add(len(self._steps))
        self._steps.append(step)

    def follow(self, place: Place, arguments: Arguments, output: str) -> bool:
        """Track a `pcs cluster cib` or `cib-push`; return False for any other command."""
        options = dict(word.split("=", 1) for word in arguments.words if "=" in word)
        match [PurePosixPath(word).name for word in arguments.words if "=" not in word]:
            case ["cluster", "cib", *names]:
                name = names[0] if names else PurePosixPath(output).name
                self._files[name] = {*self._live}
                self._copies.add(name)
            case ["cluster", "cib-push", name] | ["cluster", "push", "cib", name]:
                is_whole = options in ({}, {"scope": "configuration"})
                self._push(place, name, replaces=is_whole and name in self._copies)
            case _:
                return False
        return True

    def _push(self, place: Place, name: str, *, replaces: bool) -> None:
        """Count the steps made in the CIB file `name` as pushed to the live cluster.

        With `replaces`, other steps are undone.
        """
        if name not in self._files:
            self.add(Step(place, "`pcs cluster cib-push`", _refuse_unknown_file), in_cib=False)
            return
        self._has_pushed = True
        if replaces:
            self._undone |= self._live - self._files[name]
            self._live.clear()
        self._live |= self._files[name]

    def outcome(self) -> tuple[list[Step], list[Remark]]:
        """Return the steps that reach the cluster, and a remark on each other step.

        In a script without any push, all steps count.
        """
        reached, steps, in_vain = self._live | self._lasting, [], []
        for number, step in enumerate(self._steps):
            if number in reached or not self._has_pushed:
                steps.append(step)
            if number not in reached and (self._has_pushed or self._copies - {""}):
                undone = number in self._undone
                why = "an older copy is pushed over it" if undone else "its file is not pushed"
                in_vain.append(Remark(step.place, f"{step.label}: {why}"))
        return steps, in_vain


def _refuse_unknown_file(_: Draft) -> None:
    """Raise NotUnderstood for the push of a file that the script has not made."""
    raise NotUnderstood("pushes a file that the script does not make; check that file instead")
