"""One server of the test bed: a container, and the BMC that switches it.

`server.py NUMBER ADDRESS PASSWORD` runs in the rack's folder, with Debian's Python and pyghmi.
"""

import select
import subprocess
import sys
import time
from pathlib import Path
from threading import Lock, Timer

from pyghmi.ipmi.bmc import Bmc

NOT_IN_THIS_STATE = 0xD5
"""IPMI's answer to a power cycle of a server that is off."""
BOOT = Path(__file__).with_name("boot.sh")


class Server(Bmc):
    """It is on while its cgroup has a process."""

    def __init__(self, number: str, address: str, password: str) -> None:
        super().__init__({"fencer": password}, address=f"::ffff:{address}")
        self._number, self._switch = number, Lock()
        self._cgroup = Path(f"/sys/fs/cgroup/node{number}")
        self._cgroup.mkdir()

    def get_power_state(self) -> str:
        return "on" if "populated 1" in (self._cgroup / "cgroup.events").read_text() else "off"

    def power_on(self) -> None:
        with self._switch:
            if self.get_power_state() == "off":
                self._log("on")
                subprocess.run(["find", self._cgroup, "-type", "d", "-delete"], check=True)
                self._cgroup.mkdir()
                subprocess.run(["setsid", "--fork", "sh", BOOT, self._number], check=True)
                self._wait_for("populated 1")

    def power_off(self) -> None:
        if self.get_power_state() == "on":
            Timer(float(Path("switching_s").read_text()), self._cut).start()

    def power_cycle(self) -> int:
        if self.get_power_state() == "off":
            return NOT_IN_THIS_STATE
        self._cut()
        self.power_on()
        return 0

    def _cut(self) -> None:
        """The links go first: a server without power closes no connection."""
        with self._switch:
            self._log("off")
            subprocess.run(["ip", "link", "set", "group", self._number, "down"], check=False)
            (self._cgroup / "cgroup.kill").write_text("1")
            self._wait_for("populated 0")

    def _wait_for(self, state: str) -> None:
        with (self._cgroup / "cgroup.events").open("rb", buffering=0) as events:
            while state not in events.read().decode():
                select.select([], [], [events], 1)
                events.seek(0)

    def _log(self, change: str) -> None:
        with Path("power.log").open("a") as log:
            print(time.strftime("%T"), f"pcmk-{self._number}", change, file=log)


if __name__ == "__main__":
    server = Server(*sys.argv[1:])
    if Path(f"node{sys.argv[1]}/on").exists():
        server.power_on()
    server.listen()
