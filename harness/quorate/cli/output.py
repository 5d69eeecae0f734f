"""Output of commands to standard output."""

import json
import os
import sys

import typer

from quorate.errors import Exit, LabError, one_line


def print_json(content: object) -> None:
    """Print a value as JSON. It is plain ASCII, which no encoding of a terminal changes.

    Raises:
        LabError: as `write`.
    """
    write(json.dumps(content, indent=1))


def progress(step: str) -> None:
    """Print the name of the current `step` to standard error, if that is a terminal."""
    if sys.stderr.isatty():
        print(f"quorate: {one_line(step)}", file=sys.stderr)


def write(title: str, *lines: str) -> None:
    """Print a title, and lines indented below it.

    Raises:
        LabError: standard output is closed or cannot be written to.
        typer.Exit: its reader has read enough, as `head` does.
    """
    if sys.stdout is None:  # it was closed before Python started; print would ignore that
        raise LabError("cannot write to standard output: it is closed")
    try:
        print(title, *lines, sep="\n  ", flush=True)
    except OSError as error:
        # Python flushes again when it exits, and would print a traceback.
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        if isinstance(error, BrokenPipeError):
            raise typer.Exit(Exit.LAB) from None
        raise LabError(f"cannot write to standard output: {error.strerror}") from None
