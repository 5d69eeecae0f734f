"""Checkpoints: memory and disks of all machines at one moment, saved and restored.

libvirt 9.0 cannot revert to an external snapshot, and its internal snapshots need every disk in one
format. So a checkpoint consists of machines saved while paused, and of their disks, moved aside as
the bases of overlays. Each restore copies the empty overlays to the disks' own paths, so that a
machine that fencing starts cold finds them too. The manifest is written last: without it there is
no checkpoint. A shared disk is saved once, and has a copy in place of an overlay.

A frozen lab is a checkpoint of a failed test. Some machines may be off, and its disks are overlays
of the disks in the checkpoint from which the test started.
"""

import json
import shutil
import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import Any

from quorate.errors import LabError
from quorate.lab import shared_disk
from quorate.lab.hypervisor import FORGET, Hypervisor
from quorate.lab.images.disk import overlay
from quorate.lab.saved_machine import files_of
from quorate.lab.state import State
from quorate.lab.suspension import is_emulated
from quorate.plan.plan import Plan
from quorate.progress import log, reporter

MANIFEST = "manifest.json"


class Unrestorable(LabError):
    """The cluster cannot be saved, or not be restored from its checkpoint."""


@contextmanager
def unrestorable() -> Iterator[None]:
    """Raise `Unrestorable` for an error of the lab in the body."""
    try:
        yield
    except LabError as error:
        raise Unrestorable(str(error)) from None


class Checkpoint:
    """A checkpoint in a folder. `disks` is the folder of the running machines' disks."""

    def __init__(self, folder: Path, disks: Path) -> None:
        self._folder = folder
        self._disks = disks

    @property
    def identity(self) -> str | None:
        """Unique id of the save, or None if there is no checkpoint."""
        try:
            return str(self._read_manifest()["identity"])
        except OSError, ValueError, KeyError:
            return None

    @property
    def is_emulated(self) -> bool:
        """Whether the saved machines ran without KVM."""
        return any(map(is_emulated, self._read_manifest()["domains"].values()))

    def valid_for(self, digest: str) -> bool:
        """Return whether there is a complete checkpoint, made from the inputs of this digest."""
        try:
            return bool(self._read_manifest()["digest"] == digest)
        except OSError, ValueError, KeyError:
            return False

    def is_built_from(self, plan: Plan) -> bool:
        """Return whether there is a checkpoint of `plan`. Its images or its stack may be old."""
        try:
            return str(self._read_manifest()["digest"]).startswith(f"{plan.build_digest}-")
        except OSError, ValueError, KeyError:
            return False

    def discard(self) -> None:
        """Delete the checkpoint. Does nothing if there is none."""
        (self._folder / MANIFEST).unlink(missing_ok=True)
        shutil.rmtree(self._folder, ignore_errors=True)

    def save(self, hypervisor: Hypervisor, machines: list[str], digest: str, *, step: str) -> None:
        """Save all machines at one moment. They stay off until `restore`.

        Raises:
            LabError: the machines are too busy to be suspended at one moment.
        """
        self.discard()
        self._folder.mkdir(mode=0o700, parents=True)
        networks, domains = hypervisor.definitions()
        running = [name for name in machines if hypervisor.is_running(name)]
        with reporter.step(step):
            hypervisor.suspend(running)
            hypervisor.save({name: self._memory_file(name) for name in running})
            disks = dict.fromkeys(disk for name in machines for disk in hypervisor.disks(name))
            for disk in disks:
                disk.rename(self._folder / disk.name)
                self._make_overlay(disk.name)
        manifest = {
            "digest": digest,
            "identity": uuid.uuid4().hex,
            "machines": machines,
            "running": running,
            "disks": [disk.name for disk in disks],
            "lab": str(self._disks.parent),
            "networks": networks,
            "domains": domains,
        }
        self._write_manifest(json.dumps(manifest, indent=1))

    def take_over(self, other: Checkpoint) -> None:
        """Replace this checkpoint by hard links to the files of another lab's checkpoint `other`.

        Both share the files: nobody writes there.

        Raises:
            OSError: the other checkpoint is being deleted, or this machine's disk is full.
            LabError: an overlay cannot be made.
        """
        manifest = other._read_manifest()
        self.discard()
        self._folder.mkdir(mode=0o700, parents=True)
        for machine in manifest["running"]:
            for file in files_of(other._memory_file(machine)):
                (self._folder / file.name).hardlink_to(file)
        for disk in manifest["disks"]:
            (self._folder / disk).hardlink_to(other._folder / disk)
            self._make_overlay(disk)
        self._write_manifest(json.dumps(manifest, indent=1))

    def _write_manifest(self, manifest: str) -> None:
        """Store the text `manifest` in one step, which makes the checkpoint complete."""
        part = self._folder / "manifest.part"
        part.write_text(manifest)
        part.replace(self._folder / MANIFEST)

    def define(self, hypervisor: Hypervisor) -> None:
        """Define the saved networks and machines in a new capsule's libvirt."""
        manifest = self._read_manifest()
        hypervisor.define(manifest["networks"].values(), self._domain_definitions(manifest))

    def restore(self, hypervisor: Hypervisor) -> None:
        """Return all machines to the saved moment, whatever their state, and resume them."""
        manifest = self._read_manifest()
        running: list[str] = manifest["running"]
        hypervisor.power_off_all(manifest["machines"])
        hypervisor.define((), self._domain_definitions(manifest))
        for disk in manifest["disks"]:
            self._reset_disk(disk)
        memories = {name: self._memory_file(name) for name in running}
        hypervisor.restore(memories, partial(self._with_own_paths, manifest))
        hypervisor.resume(running)
        log.info("checkpoint restored")

    def _read_manifest(self) -> dict[str, Any]:
        """Return the checkpoint's manifest: its digest, its disks, and the XML of its machines."""
        manifest: dict[str, Any] = json.loads((self._folder / MANIFEST).read_text())
        return manifest

    def _domain_definitions(self, manifest: dict[str, Any]) -> list[str]:
        """Return the XML of each machine in `manifest`, with the paths of this lab."""
        return [self._with_own_paths(manifest, xml) for xml in manifest["domains"].values()]

    def _with_own_paths(self, manifest: dict[str, Any], xml: str) -> str:
        """Return a machine's `xml` with this lab's folder in place of the one in `manifest`."""
        here = str(self._disks.parent)
        return xml.replace(f"{manifest.get('lab', here)}/", f"{here}/")

    def _memory_file(self, machine: str) -> Path:
        """Return the file with the saved memory of `machine`."""
        return self._folder / f"{machine}.memory"

    def _overlay_file(self, disk: str) -> Path:
        """Return the file of the empty overlay that is kept ready for `disk`."""
        return self._folder / f"{disk}.overlay"

    def _make_overlay(self, disk: str) -> None:
        """Make an empty overlay of the saved `disk`, unless it is the shared disk."""
        if disk != shared_disk.FILE:
            overlay(self._overlay_file(disk), self._folder / disk)

    def _reset_disk(self, disk: str) -> None:
        """Make the disk's file an empty overlay of the saved disk, or a copy of a shared one.

        Raises:
            LabError: the checkpoint is damaged, or this machine's disk is full.
        """
        target = self._disks / disk
        target.unlink(missing_ok=True)
        if disk == shared_disk.FILE:
            shared_disk.copy(self._folder / disk, target, hint=FORGET)
            return
        try:
            shutil.copyfile(self._overlay_file(disk), target)
        except OSError as error:
            raise LabError(f"the disk {disk} cannot be restored ({error}); {FORGET}") from None


def derived_checkpoints(state: State) -> list[Checkpoint]:
    """Return the derived checkpoints of a lab."""
    return [Checkpoint(folder, state.disks) for folder in state.derived.glob("*")]


def discard_all(state: State) -> None:
    """Delete a lab's checkpoint and those derived from it. Does nothing if there is none."""
    Checkpoint(state.checkpoint, state.disks).discard()
    shutil.rmtree(state.derived, ignore_errors=True)


def prune(folder: Path, *, keep: int) -> None:
    """Delete all checkpoints below a folder but the `keep` newest."""
    manifests = sorted(folder.glob(f"**/{MANIFEST}"), key=lambda file: file.stat().st_mtime)
    for manifest in manifests[: max(0, len(manifests) - keep)]:
        shutil.rmtree(manifest.parent)
