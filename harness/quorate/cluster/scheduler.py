"""Pacemaker's scheduler on a node, as a calculator: it works on a file, and changes nothing."""

import base64
import gzip

from quorate.cluster.asking import some_member
from quorate.errors import LabError
from quorate.site import tools
from quorate.target.shell import Unreachable
from quorate.target.target import Target

SIMULATE = """\
folder=$(mktemp -d) && cd "$folder" || exit
echo {packed} | base64 -d | gunzip > input
export CIB_shadow_dir=$folder
crm_simulate --run --xml-file=input {rest}
rm -r "$folder"
"""


def live_cib(target: Target) -> bytes:
    """Return the CIB with the cluster's state, or nothing."""
    return _output_on_member(target, "cibadmin --query")


def schedule(target: Target, cib: bytes) -> bytes:
    """Return the transition graph for a CIB, or nothing."""
    return _simulate(target, cib, "--save-graph=graph >/dev/null && cat graph")


def scores(target: Target, cib: bytes) -> bytes:
    """Return the XML scores of crm_simulate for `cib`, from this machine or else from a node.

    A lab needs no Pacemaker on this machine.

    Raises:
        LabError: neither this machine nor a node gives one.
    """
    try:
        return tools.scores(cib)
    except tools.Failed as error:
        report = _simulate(target, cib, "--show-scores --output-as=xml")
        if b"<pacemaker-result" not in report:
            raise LabError(f"no node's scheduler answers, and {error}") from None
        return report[report.find(b"<pacemaker-result") :]


def _simulate(target: Target, cib: bytes, rest: str) -> bytes:
    """Run crm_simulate for `cib` on a member, and return the output. `rest` ends the command."""
    packed = base64.b64encode(gzip.compress(cib)).decode()
    return _output_on_member(target, SIMULATE.format(packed=packed, rest=rest))


def _output_on_member(target: Target, command: str) -> bytes:
    """Return the output of `command` on any member, or nothing if none answers."""
    try:
        return (
            b"" if target.gone else target.shell.run(some_member(target), command).stdout.encode()
        )
    except Unreachable:
        return b""
