"""Pacemaker's scheduler on a node, as a calculator: it works on a file, and changes nothing."""

import base64
import gzip

from quorate.cluster.asking import some_member
from quorate.target.shell import Unreachable
from quorate.target.target import Target

SIMULATE = """\
folder=$(mktemp -d) && cd "$folder" || exit
echo {packed} | base64 -d | gunzip > input
export CIB_shadow_dir=$folder
crm_simulate --run --xml-file=input --save-graph=graph >/dev/null && cat graph
rm -r "$folder"
"""


def live_cib(target: Target) -> bytes:
    """Return the CIB with the cluster's state, or nothing."""
    return _output(target, "cibadmin --query")


def schedule(target: Target, cib: bytes) -> bytes:
    """Return the transition graph for a CIB, or nothing."""
    return _output(target, SIMULATE.format(packed=base64.b64encode(gzip.compress(cib)).decode()))


def _output(target: Target, command: str) -> bytes:
    try:
        return (
            b"" if target.gone else target.shell.run(some_member(target), command).stdout.encode()
        )
    except Unreachable:
        return b""
