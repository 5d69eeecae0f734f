"""One call of `quorate`: its command, and the one line and the exit status of an error."""

import io
import os
import sys
import traceback
from collections.abc import Iterable
from contextlib import nullcontext, suppress
from importlib import import_module

import typer

from quorate.cli.help import FUNCTIONS
from quorate.cli.options import app
from quorate.errors import AS_ROOT, Exit, InputError, LabError, one_line
from quorate.paths import IN_CHECKOUT, lacks_lab
from quorate.signals import signals_interrupt
lazy from quorate.cli.in_tree import hand_over

OF_SITE = {"check", "collect", "explain", "fence-peer", "monitor", "programs", "rules"}
"""Commands that never need the Debian tree."""
OF_LIGHT = (*sorted(OF_SITE), "init", "twin")
"""Commands that work without the libraries of the lab."""
OF_NO_COMMAND = {"-h", "--help", "--version"}
CLEANING_UP = {"gate", "night", "explore", "check", "explain", "monitor", "twin", "init"}
"""Commands that start several runs, or have scratch folders. Any signal lets them clean up."""
LIGHT = (
    "this is the light installation. Install the whole one, or type "
    "`quorate up` or `quorate test` as root in a project: that brings the rest in a Debian tree"
)


def load(names: Iterable[str] = FUNCTIONS) -> None:
    """Import the modules of the commands `names`. Each adds its commands to `app`.

    Raises:
        ModuleNotFoundError: a library is missing. The commands that do not need it are imported.
    """
    missing = []
    for name in names:
        try:
            import_module(f"quorate.cli.{FUNCTIONS[name].partition('.')[0]}")
        except ModuleNotFoundError as error:
            missing.append(error)
    if missing:
        raise missing[0]


def load_installed() -> Exit:
    """Import the modules that the typed command needs, and return an exit status.

    In a light installation, the help has only what works there.
    """
    word = _command_word() or "--help"
    if word in OF_NO_COMMAND and (word == "--version" or not lacks_lab()):
        return Exit.OK
    offered = OF_LIGHT if lacks_lab() else FUNCTIONS
    try:
        load([word] if word in FUNCTIONS else offered)
    except ModuleNotFoundError as error:
        if word in FUNCTIONS:
            return _explain(error)
    return Exit.OK


def hand_over_to_tree() -> Exit:
    """Replace this process with the Debian tree's `quorate` if needed; else return a status."""
    if IN_CHECKOUT or _command_word() in (*OF_SITE, "init"):
        return Exit.OK
    try:
        hand_over(sys.argv[1:])
    except (InputError, LabError, OSError) as error:
        return _explain(error)
    return Exit.OK


def run() -> int:
    """Run a command, and return its exit status."""
    if isinstance(sys.stdout, io.TextIOWrapper):
        sys.stdout.reconfigure(errors="replace")  # not every encoding has all characters
    try:
        with signals_interrupt() if _command_word() in CLEANING_UP else nullcontext():
            status: int = app(prog_name="quorate", standalone_mode=False) or Exit.OK
        if sys.stdout is not None:  # None if it was closed before Python started
            sys.stdout.flush()
    except Exception as error:  # noqa: BLE001  # each kind has its status
        status = _explain(error)
        _drop_unwritten()
    if status == Exit.INTERRUPTED:
        os._exit(status)  # sys.exit would wait for threads that still query a slow node
    return status


def _command_word() -> str:
    """Return the first word after `quorate`, or ""."""
    return sys.argv[1] if len(sys.argv) > 1 else ""


def _drop_unwritten() -> None:
    """Drop output that cannot be written. Python would try it again, and exit with 120."""
    try:
        if sys.stdout is not None:
            sys.stdout.flush()
    except OSError:
        with suppress(OSError):  # it may be no file
            os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())


def _explain(error: Exception) -> Exit:
    """Print an error, as one line if it is a known one, and return the status of its kind."""
    match error:
        case typer.TyperException():
            return _explain_usage(error)
        case InputError():
            return _print_error(Exit.USAGE, str(error))
        case LabError():
            return _print_error(Exit.LAB, str(error))
        case ModuleNotFoundError(name=str(name)) if not name.startswith("quorate"):
            return _print_error(Exit.LAB, _how_to_install(name))
        case OSError():
            file = f"{error.filename}: " if error.filename else ""
            is_denied = isinstance(error, PermissionError)
            way_out = f"; use a folder of your own, or {AS_ROOT}" if is_denied else ""
            return _print_error(Exit.LAB, f"{file}{error.strerror or error}{way_out}")
    traceback.print_exception(error)
    return Exit.LAB  # Python would exit with 1, which means a broken promise


def _how_to_install(library: str) -> str:
    """Return that the command needs `library`, and how to get it."""
    way_out = "type `make tools`" if IN_CHECKOUT else LIGHT
    command = " ".join(["quorate", *sys.argv[1:2]])
    return f"`{command}` needs the whole installation, with the library {library}; {way_out}"


def _explain_usage(error: typer.TyperException) -> Exit:
    """Print what is wrong with the words of the command line, or the help if there are none."""
    context, message = getattr(error, "ctx", None), error.format_message()
    if context and message == context.get_help():
        print(message, file=sys.stderr)
        return Exit.USAGE
    command = context.command_path if context else "quorate"
    reason = message.rstrip(".").replace("Value error, ", "")
    return _print_error(Exit.USAGE, f"{reason}; type `{command} -h`")


def _print_error(status: Exit, message: str) -> Exit:
    """Print `message` as one line, and return the exit status: `status`, but for `monitor`."""
    if _command_word() == "monitor":  # Nagios reads standard output, and takes 2 for CRITICAL
        print(f"QUORATE UNKNOWN - {one_line(message).replace('|', '/')}")
        return Exit.UNKNOWN
    print(f"quorate: {one_line(message)}", file=sys.stderr)
    return status
