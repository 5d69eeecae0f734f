"""What `quorate check` foretells from a drawn cluster's files, and whether quorate-safe agrees."""

import json

from quorate.site.check.check import check, clusters

EVENTS = {"lose": "power", "take-out": "standby"}
"""The steps for which `check` has a forecast."""


def checked(cluster):
    """Save the files that an administrator would give to `check`, and return its forecasts."""
    folder, node = cluster.folder / "files", cluster.drawn.asked_on
    folder.mkdir()
    (folder / "cib.xml").write_text(cluster.run("cibadmin --query", node))
    (folder / "corosync.conf").write_text(cluster.run("cat /etc/corosync/corosync.conf", node))
    [files] = clusters([folder])
    return check(files).forecasts


def down_by_check(forecasts, event, node):
    """Return the primitives that stay down after an event on one node."""
    [found] = (one for one in forecasts if (one.event, one.nodes) == (event, (node,)))
    return {fate.resource for fate in found.fates if fate.what == "down"}


def down_by_safe(answer):
    """Return the same from the JSON of quorate-safe. A promotable one counts by that role."""
    return {service.partition(":")[0] for service in answer["before"].keys() - answer["after"]}


def contradictions(cluster, forecasts):
    """Ask both about the loss of each node, and yield where they name other services."""
    for node in cluster.drawn.nodes:
        text = cluster.attempt(f"quorate-safe --json --if lose {node}", cluster.drawn.asked_on)[1]
        answer = json.loads(text) if text.startswith("{") else {"unknown": text}
        by_check = down_by_check(forecasts, "power", node)
        if "unknown" in answer:
            yield f"without {node}, only check has an answer: {answer['unknown'].strip()}"
        elif by_check != (by_safe := down_by_safe(answer)):
            yield f"without {node}, check has {sorted(by_check)} down, and safe {sorted(by_safe)}"
