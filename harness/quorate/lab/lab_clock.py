"""The clock of one lab, from its start to its end. A lab with KVM has none."""

import sys
from dataclasses import dataclass
from pathlib import Path

from quorate import lab_time
from quorate.clock.page import Page, Setting
from quorate.lab.capsule import Capsule


@dataclass
class LabClock:
    """The page in a lab's folder. The capsule runs its pacer."""

    file: Path
    setting: Setting | None = None
    """How it is to run. Without one, the plan's rate is fixed."""

    def renew(self, plan_rate: float, *, is_emulated: bool) -> None:
        """Make a new shared file for the lab's clock, in place of that of an earlier capsule."""
        self.file.unlink(missing_ok=True)
        if is_emulated:
            Page.create(self.file, lab_time.now_s(), self.setting or Setting(plan_rate))

    def keep_setting(self) -> None:
        """Remember the clock's setting, so that the next capsule's clock runs the same way."""
        if self.file.exists():
            self.setting = Page(self.file).setting

    def follow(self, capsule: Capsule) -> None:
        """Let this process take its time from the lab's clock, for as long as `capsule` runs."""
        if not self.file.exists():
            return
        page = Page(self.file)
        if self.setting:
            page.set(self.setting)
        lab_time.follow(page)
        capsule.when_ended(lambda: lab_time.leave(page))

    def leave(self) -> None:
        """Let this process take its time from this machine's clock again."""
        if isinstance(page := lab_time.source(), Page):
            lab_time.leave(page)

    @property
    def sleep(self) -> list[str]:
        """The command that sleeps for seconds of the lab's time, like sleep(1)."""
        if self.file.exists():
            return [sys.executable, "-m", "quorate.clock.page", str(self.file)]
        return ["sleep"]
