"""`quorate collect --since`: the logs and scheduler inputs of a node, without their secrets."""

import base64
import bz2
import shlex
from pathlib import Path

from quorate.site import outgoing
from quorate.site.read.files import LARGEST

SCRIPT = Path(__file__).with_name("collect_logs.sh")
MOST_BYTES = 2**26
"""Of a longer log, the end is fetched."""
BAD_TIME = 64
"""An exit status of the script."""


def script(since: str) -> bytes:
    """Return the script that prints a node's logs from the time `since`.

    It runs in a subshell, before the one for the other files.
    """
    return (
        f"(since={shlex.quote(since)} most={MOST_BYTES}\n{SCRIPT.read_text()}) || exit\n".encode()
    )


def is_history(name: str) -> bool:
    """Return whether the file `name` is a log or an input of the scheduler."""
    return "var/log/" in name or "/pengine/" in name


def cleaned_history(files: dict[str, str]) -> dict[str, str]:
    """Return the logs and the scheduler's inputs among a node's `files`, with secrets masked.

    The other files tell what is secret.
    """
    inputs = {
        name.removesuffix(".bz2") + ".xml": _unpack_input(text)
        for name, text in files.items()
        if "/pengine/" in name
    }
    texts = [text for name, text in files.items() if not is_history(name)]
    texts += {
        text.partition("<configuration")[2].partition("<status")[0] for text in inputs.values()
    }
    logs = {name: text for name, text in files.items() if "var/log/" in name and text}
    known = [outgoing.secrets_in(texts)] if logs else []
    masked_inputs = {name: outgoing.configuration(text) for name, text in inputs.items() if text}
    return masked_inputs | {name: outgoing.log(text, *known) for name, text in logs.items()}


def _unpack_input(text: str) -> str:
    """Return the XML of a scheduler input in base64; "" if a fencing has left it damaged."""
    try:
        return bz2.BZ2Decompressor().decompress(base64.b64decode(text), LARGEST).decode()
    except OSError, ValueError:
        return ""
