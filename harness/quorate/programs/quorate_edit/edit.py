"""One change of one setting, as data."""

from __future__ import annotations

import hashlib
from dataclasses import dataclass, field, replace

IN_CIB = ("property", "default", "attribute", "utilization", "param", "meta", "op", "constraint")
ON_NODES = ("file", "kernel", "service", "drbd", "corosync", "variable", "vm")


class Stop(Exception):
    """An edit cannot be made. The message says why."""


@dataclass(frozen=True)
class Edit:
    """A setting, with its old and its new value. An empty value means that it is not set.

    | kind | owner | name | value |
    |---|---|---|---|
    | property, default | | of the cluster, or in rsc_defaults | |
    | attribute, utilization | a node | | |
    | param, meta | a resource | | |
    | op | a resource | `stop`, `monitor/30s` | `interval=0 timeout=90s` |
    | constraint | | its id | its XML |
    | file | | its path | its text |
    | kernel | | a path in /sys or /proc | empty for what it was before |
    | service | | a unit | `enabled` or `disabled` |
    | drbd, corosync | a section | an option | |
    | variable | a file | a variable | |
    | vm | a file | `TAG[WORD]/ATTRIBUTE`, of each such tag that has the word | |
    """

    kind: str
    owner: str
    name: str
    old: str
    new: str
    nodes: tuple[str, ...] = ()
    """The nodes that have the setting; none for one of the CIB."""
    resources: tuple[str, ...] = ()
    """The DRBD resources that get an option; none for all of them."""
    id: str = ""
    """Of an operation in the CIB."""
    hint: str = ""
    """The command that prints a new file, if there is one."""
    position: int = field(default=0, compare=False)
    """Its place among the edits of the CIB, in the order that moves the least."""
    causes_actions: bool = field(default=False, compare=False)
    """Whether Pacemaker acts after it, so that the next line of the steps must wait."""
    spares_services: bool = field(default=False, compare=False)
    """Whether the scheduler has shown that neither it nor its undo stops or moves a service."""

    @property
    def is_for_sbd(self) -> bool:
        """Whether the edit changes SBD's file, which SBD reads only at its start."""
        return self.kind == "variable" and self.owner.endswith("/sbd")

    @property
    def setting(self) -> tuple[object, ...]:
        """The key that identifies the edited setting, without its old and new value."""
        return self.kind, self.owner, self.name, self.nodes, self.resources

    @property
    def undo(self) -> Edit:
        """The edit that restores the old value."""
        return replace(self, old=self.new, new=self.old)

    def __str__(self) -> str:
        return " ".join(filter(None, (self.kind, self.owner, self.name)))


def digest(text: str) -> str:
    """Return a short hash of `text` that ignores the kind of white space; "" for no text.

    It stands for a file's text in a command.
    """
    words = " ".join(text.split())
    return words and hashlib.sha256(words.encode(errors="replace")).hexdigest()[:12]
