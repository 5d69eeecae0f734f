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
        """Replace the page of an earlier capsule."""
        self.file.unlink(missing_ok=True)
        if is_emulated:
            Page.create(self.file, lab_time.now_s(), self.setting or Setting(plan_rate))

    def keep_setting(self) -> None:
        """Let the next page run like that of the last capsule."""
        if self.file.exists():
            self.setting = Page(self.file).setting

    def follow(self, capsule: Capsule) -> None:
        """Read the time from the page, for as long as the capsule runs."""
        if not self.file.exists():
            return
        page = Page(self.file)
        if self.setting:
            page.set(self.setting)
        lab_time.follow(page)
        capsule.when_ended(lambda: lab_time.leave(page))

    def leave(self) -> None:
        """Go on with this machine's clock."""
        if isinstance(page := lab_time.source(), Page):
            lab_time.leave(page)

    @property
    def sleep(self) -> list[str]:
        """The command that takes seconds of the lab, like sleep(1)."""
        if self.file.exists():
            return [sys.executable, "-m", "quorate.clock.page", str(self.file)]
        return ["sleep"]
