"""The parts of `restore.sh` that ask the cluster: the guard of a move, and the final comparison."""

import shlex
from collections.abc import Iterator, Sequence
from contextlib import suppress

from quorate.existing.target import ExistingCluster
from quorate.target.shell import ShellError

AS_FOUND, NOT_AS_FOUND = "The cluster is as found", "The cluster is NOT as found"
SUMS = r"""state=$(timeout 30 crm_mon --output-as=xml --inactive | awk -F '"' '
    function of(key, n) { for (n = 1; n < NF; n += 2) if ($n ~ " " key "=$") return $(n + 1) }
    /<node .* online=/ { print "node", $2, of("online"), of("standby"), of("maintenance") }
    /<failure / { print "failure" }
    /<resource / { id = /"stonith:/ ? "" : $2; sub(/:.*/, "", id); if (id) print id, of("role") }
    /<node .* cached=/ && id { print "place", id, $2 }' | sort)
configured=$(for part in resources constraints; do timeout 30 cibadmin --query --scope $part; done)
echo "$state" | grep -q '^node' || exit
anywhere=$({ echo "$configured"; echo "$state" | grep -v '^place '; } | cksum)
echo "sums $anywhere / $(echo "$state" | cksum)."
"""
"""Prints a checksum of nodes, resources, failures and constraints, and one with the places too."""
JOINED = """for _ in $(seq 90); do
    crm_mon --output-as=xml | grep '<node .* online=' | grep -q 'online="false"\\|pending="true"' ||
        { crmadmin --dc_lookup --timeout=5s && break; }
    sleep 2
done >/dev/null 2>&1
timeout 600 crm_resource --wait >/dev/null 2>&1"""
WOULD_RUN = """export CIB_file; file=$(mktemp) && cibadmin --query >"$file" && CIB_file=$file &&
    {{ {commands}
    for _ in 1 2; do crm_simulate -x "$file" -S -O "$file"; done; }} >/dev/null 2>&1 &&
    crm_resource --resource {name} --locate --quiet | grep -qxF {node}
status=$?; rm -f "$file"; exit $status"""
"""Tries commands on a copy of the CIB. It succeeds if a resource then runs on a node."""


def state_checksums(target: ExistingCluster) -> str:
    """Return the checksums of the cluster's state, as `SUMS` prints them; "" if no node answers."""
    for node in target.topology.nodes.values():
        with suppress(ShellError):  # another node may tell
            return target.shell.check(node, SUMS).strip()
    return ""


def final_comparison(
    target: ExistingCluster, nodes: Sequence[str], checksums: str
) -> Iterator[str]:
    """Yield the script's lines that compare the cluster with `checksums`, and fail if unequal."""
    query = " || ".join(target.shell.typed(node, f"{JOINED}\n{SUMS}") for node in nodes)
    yield "echo 'Waiting for Pacemaker, to compare the cluster with what the run found.'"
    yield f"case $({query}) in"
    if checksums:
        yield f"*{shlex.quote(checksums)}) echo '{AS_FOUND}, as Pacemaker sees it.' ;;"
        elsewhere = f"{AS_FOUND}, but for where services run."
        yield f"*{shlex.quote(checksums.partition('/')[0])}*) echo '{elsewhere}' ;;"
    yield f"*) echo '{NOT_AS_FOUND}; see `crm_mon -1rf` on a node.'; exit 1 ;;"
    yield "esac"


def placement_test(name: str, node: str, commands: Sequence[str]) -> str:
    """Return a shell command that succeeds if `commands` would bring resource `name` to `node`."""
    words = {"name": shlex.quote(name), "node": shlex.quote(node)}
    return WOULD_RUN.format(commands="; ".join(commands), **words)
