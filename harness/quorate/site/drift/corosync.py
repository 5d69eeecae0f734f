"""What a running Corosync has loaded, against the node's corosync.conf."""

import re
from collections.abc import Iterator

from quorate.programs.quorate_edit.corosync import OWN_KEYS
from quorate.site.drift.drift import Drift
from quorate.site.read.cib import Value, Values
from quorate.site.read.corosync import Corosync
from quorate.site.read.sections import Directive
from quorate.site.secrets import shown
from quorate.site.site import Site

PARTING = re.compile(r"totem\.(cluster_name|transport|crypto_(cipher|hash)|secauth|ip_version)")
"""Two nodes that differ in one of these do not hear each other."""
PLAIN = re.compile(
    r"name|addr|transport|crypto|mode|provider|algorithm|host|tls|tie_breaker|_version"
)
"""Keys whose values are no secrets."""


def not_loaded(site: Site) -> Iterator[Drift]:
    """Yield each value that differs between a node's file and its running Corosync."""
    for node, own in site.running.items():
        files = [one for one in site.corosyncs if one.file.place.file.startswith(own.folder)]
        if not (files and own.corosync):
            continue
        written, loaded = _written(files[0]), _by_node(own.corosync)
        for key in (key for key in written | loaded if not OWN_KEYS.fullmatch(key)):
            if written[key].text != loaded[key].text:
                yield _drift(node, key, written[key], loaded[key])


def _drift(node: str, key: str, written: Value, loaded: Value) -> Drift:
    new, old = (_stated(key, value) for value in (written, loaded))
    parts = bool(PARTING.fullmatch(key))
    return Drift(
        (written or loaded).place,
        node,
        f"{node} runs with {old}, and its file has {new}",
        at_boot=f"Corosync gets {new}{', and does not hear the others' if parts else ''}",
        part=key,
        state=f"{_shown_value(key, loaded)} for {_shown_value(key, written)}",
    )


def _stated(key: str, value: Value) -> str:
    name = key.removeprefix("nodelist.")
    return f"{name}: {_shown_value(key, value)}" if value else f"no {name}"


def _shown_value(key: str, value: Value) -> str:
    if not value:
        return "none"
    is_plain = PLAIN.search(key) and re.fullmatch(r"[\w.:-]+", value.text)
    return value.text if is_plain else shown(key.rpartition(".")[2], value.text)


def _written(corosync: Corosync) -> Values:
    """Return the values of a file, by the keys that Corosync gives them."""
    values = [*_flat("totem", corosync.totem), *_flat("quorum", corosync.quorum)]
    for number, node in enumerate(corosync.nodes):
        values += _flat(f"nodelist.node.{number}", node)
    return _by_node(Values(corosync.file.place, reversed(values)))


def _flat(prefix: str, section: Directive) -> Iterator[Value]:
    for entry in section.entries:
        key = f"{prefix}.{entry.name.rstrip(':')}"
        yield from _flat(key, entry) if entry.is_section else [Value(key, entry.value, entry.place)]


def _by_node(values: Values) -> Values:
    """Name each node by its id, since the order in the file means nothing."""

    def renamed(value: Value) -> Value:
        found = re.match(r"nodelist\.node\.\d+\.", value.name)
        if not (found and (number := values[f"{found[0]}nodeid"])):
            return value
        return value._replace(name=f"nodelist.node.{number.text}.{value.name[found.end() :]}")

    return Values(values.place, map(renamed, values.values()))


def unknown_names(site: Site) -> Iterator[Drift]:
    """Yield the names of rings that a node cannot resolve. Corosync does so only at its start."""
    for node, own in site.running.items():
        for place, line in own.lines("names", r"unknown (\S+)"):
            text = f"{node} does not find {line[1]}"
            yield Drift(
                place,
                node,
                text,
                {"NAME": line[1]},
                f"Corosync does not start: {text}",
                part=line[1],
            )
