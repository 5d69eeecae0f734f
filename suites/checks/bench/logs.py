"""How `quorate explain` scales: `python -m suites.checks.bench.logs`. It needs no lab."""

import os
import subprocess
import sys
import time
from pathlib import Path
from tempfile import TemporaryDirectory

from suites.checks.selftest.incident.logs import unpack_incidents


def measure(log, text, megabytes):
    """Return CPU seconds and MiB for a real log that repeats its incident every 2 hours."""
    with log.open("w") as file:
        for number in range(megabytes * 10**6 // len(text), 0, -1):
            hour = time.strftime("%b %d %H", time.gmtime(time.time() - 7200 * number))
            file.write(text.replace(text[:9], hour))
    command = [sys.executable, "-m", "quorate.cli", "explain", log]
    _, status, used = os.wait4(subprocess.Popen(command, stdout=subprocess.DEVNULL).pid, 0)
    assert status == 0
    return used.ru_utime + used.ru_stime, used.ru_maxrss / 1024


if __name__ == "__main__":
    with TemporaryDirectory() as folder:
        real = unpack_incidents(Path(folder)) / "bad_include/pcmk-2/pacemaker.log.extract.txt"
        small, large = (measure(Path(folder, "log"), real.read_text(), mb) for mb in (100, 1000))
    print(f"100 MB: {small[0]:.1f} s, {small[1]:.0f} MiB")
    print(f"1000 MB: time x {large[0] / small[0]:.1f}, memory x {large[1] / small[1]:.2f}")
