"""The command line. Each command is a function, and its parameters name its arguments."""

import signal
import sys
from argparse import ArgumentParser, ArgumentTypeError
from collections.abc import Callable
from typing import Any

from . import adapt, live, offline, pacemaker
from .hosts import Failure, Host


def word(text: str) -> str:
    """Return the argument `text`, but refuse the empty text of a variable that is not set."""
    if not text:
        raise ArgumentTypeError("it is empty; set the variable")
    return text


def host(name: str) -> Host:
    """Return the `Host` for the argument `name`. Refuse an empty one: it would mean this node."""
    return Host(word(name))


ARGUMENTS: dict[str, dict[str, Any]] = {
    "host": {"type": host, "help": "the host outside the cluster, as ssh names it"},
    "vm": {"type": word, "help": "the VM's name in libvirt"},
    "targets": {"nargs": "+", "help": "where the disk goes; for several, vda=PATH vdb=PATH"},
    "target": {"type": word, "help": "the device with the copy"},
    "peers": {"nargs": "+", "type": host, "help": "the other data nodes"},
    "--address": {"default": "", "help": "for --unencrypted: the address of the receiving host"},
    "--unencrypted": {
        "action": "store_true",
        "help": "send disk and memory past SSH, to TCP 49152+",
    },
    "--shut-down": {"action": "store_true", "help": "also shut the VM down, and finish the copy"},
    "--dry-run": {"action": "store_true", "help": "check all, and change nothing"},
}
COMMANDS: dict[str, tuple[Callable[..., None], str]] = {
    "live": (live.live, "host vm targets --unencrypted --address"),
    "copy": (offline.copy, "host vm targets --shut-down"),
    "copy-ahead": (offline.copy_ahead, "host vm targets --shut-down"),
    "shut-down": (offline.stop, "host vm"),
    "catch-up": (offline.catch_up, "host vm targets"),
    "adapt-physical": (adapt.physical, "target"),
    "adapt-xen": (adapt.xen, "vm target peers"),
    "back": (live.back, "host vm targets --unencrypted --address"),
    "remove": (pacemaker.remove, "vm"),
}


def main() -> int:
    """Run the command line, and return the exit status.

    It is 0 if the command is done, 1 if a step failed, 2 if it was refused, and 130 after an
    interrupt.
    """
    arguments = vars(_parser().parse_args())
    for number in (signal.SIGTERM, signal.SIGHUP):
        if signal.getsignal(number) != signal.SIG_IGN:  # as under nohup
            signal.signal(number, signal.default_int_handler)
    try:
        arguments.pop("function")(**arguments)
    except Failure as failure:
        print(f"quorate-migrate: {failure}", file=sys.stderr)
        return failure.status
    except KeyboardInterrupt:
        print("quorate-migrate: interrupted; you can repeat the command", file=sys.stderr)
        return 130
    print("Dry run: the checks passed, and nothing changed." if arguments["dry_run"] else "Done.")
    return 0


def _parser() -> ArgumentParser:
    """Return the parser of the command line, with one subcommand for each of `COMMANDS`."""
    parser = ArgumentParser(description="Run it as root on the node where DRBD is primary.")
    commands = parser.add_subparsers(metavar="COMMAND", required=True)
    for name, (function, arguments) in COMMANDS.items():
        command = commands.add_parser(name, help=function.__doc__, description=function.__doc__)
        command.set_defaults(function=function)
        for argument in (*arguments.split(), "--dry-run"):
            command.add_argument(argument, **ARGUMENTS[argument])
    return parser
