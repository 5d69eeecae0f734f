"""The inventory: how to reach an existing cluster, what to probe, and which faults are allowed.

Example of a file:

    user: admin
    nodes: {kvm1: kvm1.example.net, kvm2: kvm2.example.net}
    services:
      vm_mail: {probe: "tcp://192.0.2.25:25"}
    allow: [move, standby]
"""

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Annotated, Literal, get_args

from pydantic import Field

from quorate.errors import InputError
from quorate.plan.elements import RESTART_S as RESTART_S
from quorate.plan.mistakes import cut, first_of
from quorate.plan.plain_yaml import NotPlain, read_text
from quorate.plan.probed import HOST as HOST, Probed as Probed
from quorate.plan.strict_yaml import StrictModel, read

Host = Annotated[str, Field(pattern=HOST)]
USER = r"^\w[\w.@-]{0,63}$"
NAME = r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,252}"
"""Of a node or a resource. A shell does not interpret it."""
FaultName = Literal["move", "standby", "fence", "cut-link", "kill-corosync", "power-cut"]
FAULTS: tuple[str, ...] = get_args(FaultName)
Allowed = Literal[FaultName, "double-fencing", "split-brain"]
"""A fault, or a harm that it may do."""
REVERT_AFTER_S = 60


class _File(StrictModel):
    nodes: dict[str, Host] = Field(
        min_length=1, max_length=32, description="an address or host name for each node"
    )
    user: str = Field(default="", pattern=USER, description="a user's name")
    key: str = Field(default="", min_length=1, description="the path of a private SSH key")
    ssh_config: str = Field(default="", min_length=1, description="the path of an ssh_config")
    services: dict[str, Probed] = Field(default={}, description="a probe for each resource id")
    allow: list[Allowed] = Field(
        default=[], description=f"some of [{', '.join(get_args(Allowed))}]"
    )
    restart_s: int = Field(
        default=RESTART_S,
        ge=0,
        le=900,
        description="whole seconds up to 900, since no limit for an outage may exceed 1000 s",
    )
    revert_after_s: int = Field(
        default=REVERT_AFTER_S, ge=30, le=3600, description="whole seconds from 30 to 3600"
    )


@dataclass(frozen=True)
class Inventory:
    """What the user says about an existing cluster. All else is read from the cluster."""

    key: Path | None
    addresses: dict[str, str]
    """Address or host name by node."""
    user: str = "root"
    """Empty if ssh chooses."""
    ssh_config: Path | None = None
    services: Mapping[str, Probed] = field(default_factory=dict)
    """By Pacemaker's resource id."""
    allow: tuple[str, ...] = ()
    restart_s: int = RESTART_S
    """Time that the slowest service takes to stop and to start."""
    revert_after_s: int = REVERT_AFTER_S
    """Time without a sign of Quorate after which a node reverts a fault and ends its observers."""


def load_inventory(file: Path) -> Inventory:
    """Read an inventory. Paths are relative to its folder.

    Raises:
        InputError: names the file and all mistakes, each with the key and what to write instead.
    """
    content = _read(file)
    named = {"key": content.key, "ssh_config": content.ssh_config}
    files = {key: _existing(file.parent, name) for key, name in named.items() if name}
    wrong = [
        f"{key}: there is no file {cut(named[key])}; correct the path, or leave the key out"
        for key in files
        if files[key] is None
    ]
    wrong += _mistakes(content)
    if wrong:
        raise InputError(f"{file}: {first_of(wrong)}")
    return Inventory(
        key=files.get("key"),
        addresses=dict(content.nodes),
        user=content.user or ("root" if content.key else ""),
        ssh_config=files.get("ssh_config"),
        services={
            name: _with_absolute_password_file(file, service)
            for name, service in content.services.items()
        },
        allow=tuple(content.allow),
        restart_s=content.restart_s,
        revert_after_s=content.revert_after_s,
    )


def _read(file: Path) -> _File:
    """Return the content of the inventory `file`. Raises InputError if it is another tool's.

    One without any of our keys is taken for that, as one of Ansible.
    """
    own_key = rf"""\b(node|{"|".join(_File.model_fields)})["']?\s*:(?!\w)"""
    with suppress(NotPlain):  # `read` says why
        if (text := read_text(file)).strip() and not re.search(own_key, text):
            way_out = "`quorate inventory NODE` writes one"
            raise InputError(f"{file}: this is not Quorate's inventory; {way_out}")
    return read(file, _File)


def other_nodes(hosts: Mapping[str, str], nodes: list[str]) -> Iterator[str]:
    """Yield a line for each node that is missing in an inventory, or is unknown."""
    for name in dict.fromkeys((*nodes, *hosts)):
        if (name in hosts) != (name in nodes):
            wrong = "missing" if name in nodes else "no node of the cluster"
            yield f"nodes.{cut(name)}: {wrong}; write an address for each of {', '.join(nodes)}"


def _with_absolute_password_file(file: Path, service: Probed) -> Probed:
    """Make the path of a service's password absolute. `probes.mistakes` checks that file."""
    if not service.password_file:
        return service
    existing = _existing(file.parent, service.password_file)
    path = existing or file.absolute().parent / service.password_file
    return service.model_copy(update={"password_file": str(path)})


def _existing(folder: Path, name: str) -> Path | None:
    """Return the file, or None if there is no such file."""
    try:
        file = folder / Path(name).expanduser()
        return file.absolute() if file.is_file() else None
    except OSError, RuntimeError:  # the name is too long; `~` names an unknown user
        return None


def _mistakes(content: _File) -> Iterator[str]:
    """Yield each wrong name, repeated address, wrong probe or missing service in `content`."""
    for key, names in (("nodes", content.nodes), ("services", content.services)):
        for name in (name for name in names if not re.fullmatch(NAME, name)):
            yield f"{key}.{cut(name)}: write the name that crm_mon shows"
    owners: dict[str, str] = {}
    for name, host in content.nodes.items():
        if owners.setdefault(host, name) != name:
            yield f"nodes.{cut(name)}: is {cut(owners[host])}'s address; write its own"
    for name, service in content.services.items():
        if service.mistake:
            yield f"services.{cut(name)}.probe: {service.mistake}"
    if content.allow and not content.services:
        yield "services: missing; a fault needs at least one service to probe"
