"""The files that run `quorate monitor` from a timer of systemd, and the alerts of Prometheus."""

import os
import re
from collections.abc import Sequence
from pathlib import Path

FOLDER = Path(__file__).with_name("monitoring")
RULES = "quorate.rules.yml"
TEXTFILE = Path("/var/lib/prometheus/node-exporter/quorate.prom")
"""In the folder that Debian's node exporter reads."""


def unit_name(textfile: Path) -> str:
    """Return the name of the monitor's systemd service and timer that write `textfile`.

    Each cluster has a file of its own, and so units of its own.
    """
    stem = re.sub(r"[^A-Za-z0-9_-]", "-", textfile.stem)
    return "quorate-monitor" if textfile.stem == TEXTFILE.stem else f"quorate-{stem}"


def files(command: Sequence[str], textfile: Path, timeout_s: int) -> dict[str, str]:
    """Return the service that runs `command`, its timer and the alert rules, by their names."""
    name = unit_name(textfile)
    service = (FOLDER / "service").read_text()
    # SELinux lets systemd start no program in a home folder, but lets it start one that does.
    line = " ".join(map(_for_systemd, ("/usr/bin/env", *command)))
    return {
        f"{name}.service": service.format(command=line, timeout_s=timeout_s + 300),
        f"{name}.timer": (FOLDER / "timer").read_text(),
        RULES: (FOLDER / RULES).read_text(),
    }


def _for_systemd(word: str) -> str:
    """Quote a word as systemd.service(5) wants it."""
    if re.fullmatch(r"[\w@+=:,./-]+", word):
        return word
    for special, escaped in {"\\": "\\\\", '"': '\\"', "%": "%%", "$": "$$"}.items():
        word = word.replace(special, escaped)
    return f'"{"".join(map(_printable, word))}"'


def _printable(letter: str) -> str:
    """Return `letter` if it is printable, or else its bytes as hexadecimal escapes."""
    if letter.isprintable():
        return letter
    return "".join(f"\\x{byte:02x}" for byte in os.fsencode(letter))
