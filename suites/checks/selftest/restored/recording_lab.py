"""A lab that only records its calls."""

from functools import partial

from quorate.build.baseline import LabBaseline
from quorate.errors import LabError
from quorate.lab.capsule import Capsule
from quorate.lab.checkpoint import Checkpoint

from suites.checks.selftest.fake_lab import FakeLab


class FakeCapsule(Capsule):
    """A capsule that is up or down, as set."""

    up = False

    @property
    def running(self):
        return self.up


class FakeCheckpoint(Checkpoint):
    """A checkpoint that is valid or not, as set."""

    valid = True

    def valid_for(self, digest):
        return self.valid


class RecordingLab(FakeLab):
    """A lab that only records its calls. It is down, and has a checkpoint."""

    def __init__(self, plan, state, shell, hypervisor):
        super().__init__(plan, state, shell, hypervisor)
        self.done: list[str] = []
        self.trouble: LabError | None = None
        """Raised by each restore and each build."""
        self.baseline = LabBaseline(self, partial(self.note, "build"), restores=True)
        self.capsule: FakeCapsule = FakeCapsule(state)
        self.checkpoint: FakeCheckpoint = FakeCheckpoint(state.checkpoint, state.disks)

    def note(self, what):
        self.done.append(what)
        if self.trouble:
            raise self.trouble

    def digest(self, stack):
        return stack

    def attach(self):
        self.done.append("attach")

    def restore(self):
        self.note("restore")

    def resume(self, *, keep):
        self.done.append(f"resume, keep {keep}")
