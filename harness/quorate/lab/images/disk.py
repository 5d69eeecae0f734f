"""Disk files: overlays and conversions, made with qemu-img."""

from pathlib import Path

from quorate.command import run

SEE_LOG = "see the run's log"


def overlay(target: Path, base: Path) -> None:
    """Make an overlay of a qcow2 disk: it starts as `base` and stores what is written."""
    create: list[str | Path] = ["qemu-img", "create", "-q", "-f", "qcow2", "-F", "qcow2"]
    run([*create, "-b", base, target], hint=SEE_LOG)


def rebase(target: Path, base: Path) -> None:
    """Put an overlay on another base, which must have the same contents as its present one."""
    unchecked: list[str | Path] = ["qemu-img", "rebase", "-u", "-f", "qcow2", "-F", "qcow2"]
    run([*unchecked, "-b", base, target], hint=SEE_LOG)


def to_qcow2(raw: Path, target: Path) -> None:
    """Convert a sparse raw file to a qcow2 file, and delete the raw file."""
    run(["qemu-img", "convert", "-f", "raw", "-O", "qcow2", raw, target], hint=SEE_LOG)
    raw.unlink()
