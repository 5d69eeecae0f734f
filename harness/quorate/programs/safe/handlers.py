"""What DRBD's fence-peer handler does on the running nodes."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator
from shlex import quote

from quorate.programs.safe.aftermath import Harm
from quorate.programs.safe.layout import Layout
from quorate.programs.safe.members import Members
from quorate.survival.drbd_handler import WRAPPER_MARK, Handler, depends_on_handler, version_in

GENTLE = "crm-fence-peer|drbd-peer-outdater|outdate-peer"
"""Handlers that only ban or outdate the replica."""
CAN_RUN = r"""[ -x $path ] && [ -s $path ] && ! head -n 1 $path | grep -qa "^#!.*$(printf '\r')" &&
{ ! head -n 1 $path | grep -qa '^#!.*sh$' || bash -O extglob -n $path; }"""
"""A script is not empty, has no Windows line ends, and is not cut off."""


def fencing_policies(nodes: Members, name: str, node: str) -> list[str]:
    """Return the kernel's fencing policies for DRBD `name` on `node`, except `dont-care`."""
    return re.findall(r"\bfencing\s+(resource\S+);", nodes.drbd_settings(name, node))


def handler_on(nodes: Members, name: str, node: str) -> tuple[str, str]:
    """Return the fence-peer command of DRBD `name` on `node`, and the path of its program.

    The path is "" if the program cannot run.
    """
    files = nodes.drbd_files(node)
    option = "section[@name='handlers']/*[@name='fence-peer']"
    handlers = files.findall(f"resource[@name='{name}']//{option}") or files.findall(
        f"common/{option}"
    )
    command = handlers[0].get("value", "") if handlers else ""
    if not command:
        return "", ""
    words = command.split()
    program = quote(words[0] if words else "")
    script = f"if path=$(command -v {program}) && {CAN_RUN}; then echo $path; fi"
    return command, nodes.run(script, node).strip()


def handler_harms_after_loss(
    nodes: Members, name: str, gone: Collection[str], layout: Layout
) -> Iterator[Harm]:
    """Yield a harm if DRBD `name` would stop writing after the sudden loss of the nodes `gone`.

    It writes on only if its fence-peer handler succeeds.
    """
    holders = nodes.holders(name)
    is_used = any(replica.is_primary for replica in holders.values())
    if not (is_used and any(holders[node].has_disk for node in gone if node in holders)):
        return
    left = [node for node in holders if node not in gone and holders[node].has_disk]
    left = [node for node in left if holders[node].is_primary] or left
    limit_s = min(
        (layout.timeout_s(primitive, "promote") for primitive in layout.promoters(name)), default=20
    )
    faults = {
        node: _needs_handler(nodes, name, node) and _read_handler(nodes, name, node).fault(limit_s)
        for node in left
    }
    if faults and all(faults.values()):
        node = left[0]
        yield Harm("data", name, f"DRBD {name} would not write on {node}: it {faults[node]}")


def _needs_handler(nodes: Members, name: str, node: str) -> bool:
    """Return whether the replica of `name` on `node` writes only if its handler succeeds."""
    is_primary = nodes.holders(name)[node].is_primary
    policies = fencing_policies(nodes, name, node)
    return any(depends_on_handler(policy, is_primary=is_primary) for policy in policies)


def _read_handler(nodes: Members, name: str, node: str) -> Handler:
    """Return the facts that decide whether the handler of DRBD `name` on `node` succeeds."""
    command, path = handler_on(nodes, name, node)
    marks = path and nodes.run(f"grep -Is {quote(WRAPPER_MARK)} {quote(path)} || true", node)
    utils = re.search(r"DRBDADM_VERSION=(\S+)", nodes.run("drbdadm --version", node))
    return Handler(
        command if path else "",
        is_wrapper=bool(marks),
        is_drbd_9=nodes.replicas(node)[name].is_drbd_9,
        pacemaker=version_in(nodes.stated("dc-version")),
        drbd_utils=version_in(utils[1] if utils else ""),
    )


def handler_harms_after_cut(
    nodes: Members, name: str, primary: str, spared: list[str]
) -> Iterator[Harm]:
    """Yield the harms if the handler of DRBD `name` runs on `primary`, and `spared` are cut off.

    It may be missing, fail, or fence a node. Only one that is known just to ban or outdate the
    replica fences none.
    """
    command, path = handler_on(nodes, name, primary)
    if not path:
        why = f"its fence-peer handler is missing on {primary}"
        yield Harm("diverges", name, f"DRBD {name} can hang or diverge: {why}")
    elif fault := _read_handler(nodes, name, primary).fault(float("inf")):
        yield Harm("data", name, f"DRBD {name} would not write on {primary}: it {fault}")
    elif not re.search(GENTLE, command):
        text = nodes.run(f"grep -Iv '^ *#' {quote(path)} || true", primary)
        if not re.search(GENTLE, text) or re.search("stonith_admin|fence_node", text):
            handler = f"{command.split()[0]}, the fence-peer handler of DRBD {name}"
            yield from (
                Harm("fences", node, f"{node} can be fenced by {handler}") for node in spared
            )
