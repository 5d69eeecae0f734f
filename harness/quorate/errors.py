"""Exceptions and exit statuses, by the cause of an error: the input, the lab or the cluster."""

import os
import re
import sys
from dataclasses import dataclass
from enum import IntEnum


def _sudo_with_variables() -> str:
    """Return a `sudo` command that passes on the variables of Quorate and of proxies."""
    names = [
        name for name in sorted(os.environ) if re.fullmatch(r"(?i)QUORATE_\w+|\w+_proxy", name)
    ]
    secret = [name for name in names if re.search(r"(?i)password|proxy", name)]
    plain = [name for name in names if name not in secret]
    words = ["sudo"]
    if secret:
        words.append(f"--preserve-env={','.join(secret)}")
    if plain:
        words += ["env", *(f'{name}="${name}"' for name in plain)]
    return " ".join(words)


AS_ROOT = (
    f"type the same with `{_sudo_with_variables()}` before it, "
    f"and {sys.prefix}/bin/quorate for `quorate`"
)
"""sudo has a PATH of its own, without the folders of uv and of a virtual environment. Debian's
sudo-rs ignores `--preserve-env`, so that is only for what no list of processes may show."""


class Exit(IntEnum):
    """Exit status of pytest with this plugin, and of `quorate`."""

    OK = 0
    FAILED = 1
    """A test failed. For `judge`: a verdict differs. For `doctor`: something is lacking."""
    USAGE = 2
    """An argument, an option or a file cannot be used."""
    DOWN = 3
    """For `status`: the lab is down."""
    UNKNOWN = 3
    """For `monitor`: it cannot tell."""
    NOT_SETTLED = 4
    """For `status`: the cluster is not settled."""
    INVALID = 10
    """No test failed, but at least one stayed invalid, or all were skipped."""
    LAB = 11
    """The lab or this machine failed."""
    OUT_OF_TIME = 12
    """`--session-timeout` ended the run between two tests. No test failed, but some had no time
    to run. That includes the rerun of an invalid test."""
    INTERRUPTED = 130
    """The user interrupted the run."""


class InputError(Exception):
    """The user's input cannot be used. One line names the file, the key and what to write."""

    def __init__(self, message: str) -> None:
        super().__init__(one_line(message))


class LabError(Exception):
    """The lab or this machine failed. One line names the cause and the remedy."""


@dataclass(frozen=True)
class Unmet:
    """A condition that did not come true, or did not hold."""

    sentence: str
    missing: tuple[str, ...] = ()
    """The sentences of its parts that were false."""
    waited_s: float | None = None
    """None if it had to hold."""
    impossible: str = ""
    """Why the wait was given up before its limit."""


class ClusterError(AssertionError):
    """The cluster under test failed. The message has the time and the last observation."""

    waited_s = 0.0
    """For how long the harness had waited for what did not happen."""
    unmet: Unmet | None = None


class Invalid(Exception):
    """The lab could not run an honest test, which is neither a pass nor the cluster's failure."""


class Unsupported(Invalid):
    """The cluster or the target lacks what a test needs: the test is skipped with this reason."""


def one_line(text: str) -> str:
    """Return the text with unprintable characters escaped. Names may contain line ends."""
    return "".join(
        letter if letter.isprintable() else letter.encode("unicode_escape").decode()
        for letter in text
    )


def first_line(error: BaseException) -> str:
    """Return the first line of an error's message, or the name of its type if it has none."""
    return next(iter(str(error).splitlines()), "") or type(error).__name__


def without_state(error: BaseException) -> str:
    """Return `error` in one line; for a failed wait, without the cluster's last state."""
    if not (isinstance(error, ClusterError) and error.unmet):
        return first_line(error)
    unmet = error.unmet
    missing = ", ".join(unmet.missing) or unmet.sentence
    return unmet.impossible or f"not in {unmet.waited_s or 0:.0f} s: {missing}"
