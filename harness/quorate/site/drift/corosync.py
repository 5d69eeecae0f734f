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
    for node, running in site.running.items():
        files = [conf for conf in site.corosyncs if conf.file.place.file.startswith(running.folder)]
        if not (files and running.corosync):
            continue
        written, loaded = _values_in_file(files[0]), _keyed_by_node_id(running.corosync)
        for key in written | loaded:
            if not OWN_KEYS.fullmatch(key) and written[key].text != loaded[key].text:
                yield _drift(node, key, written[key], loaded[key])


def _drift(node: str, key: str, written: Value, loaded: Value) -> Drift:
    """Return the drift of `key` on `node`, whose file has `written` while it runs `loaded`."""
    new, old = _format_setting(key, written), _format_setting(key, loaded)
    at_boot = f"Corosync gets {new}"
    if PARTING.fullmatch(key):
        at_boot += ", and does not hear the others"
    text = f"{node} runs with {old}, and its file has {new}"
    state = f"{_shown_value(key, loaded)} for {_shown_value(key, written)}"
    return Drift((written or loaded).place, node, text, at_boot=at_boot, part=key, state=state)


def _format_setting(key: str, value: Value) -> str:
    """Return `totem.token: 3000` or `no totem.token`."""
    name = key.removeprefix("nodelist.")
    return f"{name}: {_shown_value(key, value)}" if value else f"no {name}"


def _shown_value(key: str, value: Value) -> str:
    """Return the text of `value`, "none", or a mask if it may be a secret."""
    if not value:
        return "none"
    is_plain = PLAIN.search(key) and re.fullmatch(r"[\w.:-]+", value.text)
    return value.text if is_plain else shown(key.rpartition(".")[2], value.text)


def _values_in_file(corosync: Corosync) -> Values:
    """Return the values of a corosync.conf, by the keys that a running Corosync gives them."""
    values = [*_flat("totem", corosync.totem), *_flat("quorum", corosync.quorum)]
    for number, node in enumerate(corosync.nodes):
        values += _flat(f"nodelist.node.{number}", node)
    return _keyed_by_node_id(Values(corosync.file.place, reversed(values)))


def _flat(prefix: str, section: Directive) -> Iterator[Value]:
    """Yield the values of `section` and of its subsections, with keys such as `totem.token`."""
    for entry in section.entries:
        key = f"{prefix}.{entry.name.rstrip(':')}"
        if entry.is_section:
            yield from _flat(key, entry)
        else:
            yield Value(key, entry.value, entry.place)


def _keyed_by_node_id(values: Values) -> Values:
    """Return `values` with each node's id in its keys, in place of its position in the file."""

    def with_node_id(value: Value) -> Value:
        """Return `value` with the node's id in its key, if that is a key of the nodelist."""
        prefix = re.match(r"nodelist\.node\.\d+\.", value.name)
        if not (prefix and (node_id := values[f"{prefix[0]}nodeid"])):
            return value
        return value._replace(name=f"nodelist.node.{node_id.text}.{value.name[prefix.end() :]}")

    return Values(values.place, map(with_node_id, values.values()))


def unknown_names(site: Site) -> Iterator[Drift]:
    """Yield the names of rings that a node cannot resolve. Corosync does so only at its start."""
    for node, running in site.running.items():
        for place, line in running.lines("names", r"unknown (\S+)"):
            text = f"{node} does not find {line[1]}"
            at_boot = f"Corosync does not start: {text}"
            yield Drift(place, node, text, {"NAME": line[1]}, at_boot, part=line[1])
