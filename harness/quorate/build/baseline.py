"""The state from which each test on a lab starts: its checkpoint, or else the settled cluster.

Without a checkpoint a test leaves the cluster as it was, and what is left over is put in order
before the next one. A cluster that does not settle any more is built anew.
"""

from collections.abc import Callable

from quorate.build.settle import LAB_ERRORS, put_in_order
from quorate.cluster.configuration import read_settings
from quorate.errors import LabError, first_line
from quorate.lab.checkpoint import Unrestorable
from quorate.lab.lab import Lab
from quorate.progress import log, reporter

WITHOUT = "each test starts from the settled cluster, and waits until it is as before"


class LabBaseline:
    """See `Baseline`."""

    def __init__(self, lab: Lab, build: Callable[[], None], *, restores: bool) -> None:
        """`build` makes a new cluster, and saves it if this `restores`."""
        self.broken: str | None = None
        self.restores = restores
        self._lab = lab
        self._build = build
        self._distrusted = ""
        self._touched = False
        """Whether a test has begun since the cluster was built or restored."""
        self._commands = lab.shell.commands
        """How many commands the nodes had got when the last test began."""

    @property
    def identity(self) -> str | None:
        """The unique name of the checkpoint; None if there is none."""
        return self._lab.checkpoint.identity if self.restores else None

    @property
    def is_unchanged(self) -> bool:
        """Whether the nodes are as they were saved: none has got a command since `begin_test`."""
        return self.restores and self._lab.shell.commands == self._commands

    @property
    def has_begun(self) -> bool:
        """Whether a test has begun on this cluster."""
        return self._touched

    def begin_test(self) -> None:
        """Return the lab to the state from which every test starts. See `Baseline.begin_test`."""
        touched, self._touched = self._touched, True
        if self.restores and self._distrusted:
            self.go_without(self._distrusted)
        elif touched and self.restores:
            try:
                self._lab.restore()
            except LabError as error:
                self.go_without(first_line(error))
        elif touched:
            self._put_in_order()
        if not (touched and self._lab.found):
            self._lab.found = read_settings(self._lab)
        self._commands = self._lab.shell.commands

    def go_without(self, why: str) -> None:
        """Use no checkpoint from now on, and build the cluster anew.

        Raises:
            LabError: it cannot be built, or the lab was ended, which is no fault of its checkpoint.
        """
        if self._lab.gone:
            raise LabError(self._lab.gone)
        self.restores = False
        reporter.say(f"no checkpoint ({why}): {WITHOUT}; --no-checkpoint saves this attempt")
        self.build()

    def build(self) -> None:
        """Make a new cluster.

        Raises:
            LabError: it cannot be built.
        """
        try:
            self._build()
        except Unrestorable as error:
            self.go_without(first_line(error))
        except LAB_ERRORS as error:
            raise LabError(f"the cluster cannot be built: {first_line(error)}") from None

    def distrust(self, why: str) -> None:
        """Note `why` the cluster does not settle. If it was built anew, the lab is broken."""
        self._distrusted = why
        if not self.restores:
            self.broken = why

    def freeze(self, name: str) -> None:
        """Save the lab's present state as `name` for inspection, and then restore the lab."""
        if not self.restores:
            raise LabError("a lab without a checkpoint cannot be frozen")
        self._lab.freeze(name)
        self._touched = False

    def _put_in_order(self) -> None:
        """Undo what the last test did to the cluster. If that fails, build the cluster anew."""
        try:
            with reporter.step("putting the cluster in order"):
                put_in_order(self._lab)
        except LAB_ERRORS as error:
            log.warning("the cluster does not settle, building anew: %s", first_line(error))
            self.build()
