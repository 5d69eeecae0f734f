"""Whose lines a log has, if they name no host, or one that several nodes share."""

import re
from collections import defaultdict
from collections.abc import Sequence
from itertools import takewhile

from quorate.incident.read.log import NO_HOST, Log
from quorate.site.site import short

USUAL = re.compile(
    r"libvirt/qemu/.*|(?<![^\W_])(?:var|logs?|txt|out|json|eml|gz|xz|bz2|tar|zip|messages|syslog"
    r"|journal(?:ctl)?|dmesg(?:_-T)?|kern(?:el)?|daemon|cluster|corosync|pacemaker|libvirtd?|ha"
    r"|extract|dev/stdin|sos_commands|part)(?![^\W_])(?:[.-]\d{8,}|\.\d\d?\b|(?<=part)-\d+)?"
)
"""The parts of a log's path that are the same on each node."""


def name_hosts(logs: Sequence[Log]) -> list[str]:
    """Give each log the names of its hosts. Return a sentence for each name that is a guess.

    A node logs the results of its own operations with its name. Without one, the path must tell.
    """
    _separate_namesakes(logs)
    known = {short(name): name for log in logs for name in (*log.hosts, log.own_node) if name}
    folder = common_folder([log.name for log in logs])
    labels = {log.name: _label(log.name.removeprefix(folder)) for log in logs}
    by_label = {labels[log.name]: log.own_node for log in logs if log.own_node}
    guesses = []
    for log in logs:
        label = labels[log.name]
        stated = next(iter(log.hosts)) if len(log.hosts) == 1 else log.own_node
        name = stated or _node_in_path(log.name, known) or by_label.get(label, "")
        if not name:
            name = next(iter(log.hosts), label if len(logs) > 1 and label else "localhost")
            if not log.hosts:
                guesses.append(f"The node of {log.name}: it is called {name} here.")
        log.rename(dict.fromkeys(NO_HOST, name))
    return guesses


def common_folder(names: Sequence[str]) -> str:
    """Return the folder that has all files, with a slash at its end, or nothing."""
    levels = zip(*(name.split("/")[:-1] for name in names), strict=False)
    return "".join(
        f"{level[0]}/" for level in takewhile(lambda folders: len({*folders}) == 1, levels)
    )


def _separate_namesakes(logs: Sequence[Log]) -> None:
    """Give cloned machines that log under one host name their names in Pacemaker."""
    by_host: dict[str, list[Log]] = defaultdict(list)
    for log in logs:
        if len(log.hosts) == 1 and log.own_node:
            by_host[next(iter(log.hosts))].append(log)
    for host, alike in by_host.items():
        nodes = {short(log.own_node) for log in alike}
        if len(nodes) > 1 and short(host) not in nodes:
            for log in alike:
                log.rename({host: log.own_node})


def _node_in_path(path: str, known: dict[str, str]) -> str:
    """Return the node that a path names last."""
    mentions = [
        (match.end(), len(name), whole)
        for name, whole in known.items()
        for match in re.finditer(rf"(?<![^\W_]){re.escape(name)}(?![^\W_])", path.lower())
    ]
    return max(mentions)[2] if mentions else ""


def _label(path: str) -> str:
    """Return what is left of `path` without the parts that all nodes share."""
    parts = (part.strip("._- ") for part in USUAL.sub("", path).split("/"))
    return re.sub(r"[^\w-]+", "-", "-".join(filter(None, parts)))
