"""The commands of pcs for the cluster as a whole: nodes, quorum, options and fencing levels."""

from collections.abc import Sequence

from quorate.site.read.draft import Draft, NotUnderstood, Pairs
from quorate.site.read.pcs.arguments import (
    QUORUM_FLAGS,
    TOTEM_FLAGS,
    Arguments,
    parse_settings,
    split_clauses,
    split_words_and_settings,
    valid_id,
)
from quorate.site.read.pcs.expressions import fill_rule, split_expression
from quorate.site.read.source import Source
from quorate.site.read.xml import Element

PREFIXES = {"transport": "", "totem": "", "crypto": "crypto_", "compression": "knet_compression_"}
"""The clauses whose settings go to the section `totem`."""
CLAUSES = (*PREFIXES, "link", "quorum")


def setup(draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs cluster setup`. pcs 0.9 has flags where later ones have clauses."""
    nodes, flags = split_clauses(arguments.words, *CLAUSES)[0][1], arguments.flags
    name, first, *others = [flags["name"], *nodes] if "name" in flags else nodes
    add_nodes(draft, Arguments([first, *others], {}))
    totem = {"version": "2", "cluster_name": valid_id(name)}
    totem |= {key: flags[key] for key in TOTEM_FLAGS if key in flags}
    draft.membership.set(draft.place, "totem", totem)
    draft.membership.set(
        draft.place, "quorum", {flag: flags[flag] for flag in QUORUM_FLAGS if flag in flags}
    )
    draft.membership.is_change = False
    draft.shown |= {"nodes", "properties"}
    update_config(draft, arguments)


def update_config(draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs cluster config update` to the sections of corosync.conf."""
    for keyword, words in split_clauses(arguments.words, *CLAUSES)[1:]:
        if keyword == "transport" and words and "=" not in words[0]:
            words[0] = f"transport={words[0]}"
        settings = {
            PREFIXES.get(keyword, "") + key: value for key, value in parse_settings(words).items()
        }
        if keyword != "link":
            draft.membership.set(draft.place, "totem" if keyword in PREFIXES else keyword, settings)


def add_nodes(draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs cluster node add NAME addr=ONE addr=OTHER`, or `NAME,OTHER` of pcs 0.9."""
    nodes: list[tuple[list[str], list[str]]] = []
    for word in arguments.words:
        if word.startswith("addr=") and nodes:
            nodes[-1][1].append(word.removeprefix("addr="))
        elif not word.startswith(("watchdog=", "device=")):
            nodes.append(([*map(valid_id, word.split(","))], []))
    for names, addresses in nodes:
        rings = {f"ring{number}_addr": address for number, address in enumerate(addresses or names)}
        draft.membership.nodes[names[0]] = draft.place, rings
        draft.node(names[0])


def remove_nodes(draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs cluster node remove`."""
    for name in arguments.words:
        _ring_addresses(draft, name)
        del draft.membership.nodes[name]
        draft.remove(draft.node(name))


def add_link(draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs cluster link add`: give each node its address on a further ring."""
    for name, address in parse_settings(split_clauses(arguments.words, "options")[0][1]).items():
        rings = _ring_addresses(draft, name)
        rings[f"ring{len(rings)}_addr"] = address


def _ring_addresses(draft: Draft, node: str) -> dict[str, str]:
    """Return the `ringN_addr` settings of `node`.

    Raise NotUnderstood if no command has added it.
    """
    if node not in draft.membership.nodes:
        raise NotUnderstood("names a node that no `pcs cluster setup` has; check corosync.conf")
    return draft.membership.nodes[node][1]


def update_quorum(draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs quorum update`."""
    draft.membership.set(draft.place, "quorum", parse_settings(arguments.words))


def set_quorum_device(draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs quorum device add` or `update`."""
    for keyword, words in split_clauses(arguments.words, "model", "heuristics"):
        if keyword == "model" and words[:1] == ["net"]:
            draft.membership.set(draft.place, "quorum device", {"model": words.pop(0)})
        settings = parse_settings(words)
        if "algorithm" in settings:
            votes = "1" if settings["algorithm"] == "ffsplit" else ""
            draft.membership.set(draft.place, "quorum device", {"votes": votes})
        path = f"quorum device {keyword.replace('model', 'net')}"
        draft.membership.set(draft.place, path, settings)


def remove_section(path: str, draft: Draft, _: Arguments) -> None:
    """Remove the section `path` of corosync.conf, as `pcs quorum device remove` does."""
    parent, name = path.rsplit(" ", 1)
    draft.membership.set(draft.place, parent, {name: ""})


def enable_sbd(draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs stonith sbd enable`: make the file that it writes, and set have-watchdog."""
    settings = {"SBD_WATCHDOG_TIMEOUT": "5", **parse_settings(arguments.words)}
    words = [*arguments.words, *(f"{key}={value}" for key, value in arguments.flags.items())]
    disks = (word.removeprefix("device=") for word in words if word.startswith("device="))
    settings["SBD_DEVICE"] = ";".join(dict.fromkeys(disk.partition("@")[0] for disk in disks))
    lines = [f"{key}={value}" for key, value in settings.items() if key.isupper() and value]
    text = "\n" * (draft.place.line - 1) + "\n".join(lines)
    draft.membership.sbd = Source(draft.place.file, "sbd", text)
    draft.set_options("crm_config", {"have-watchdog": "true"})


def disable_sbd(draft: Draft, _: Arguments) -> None:
    """Apply `pcs stonith sbd disable`."""
    draft.membership.sbd = None
    draft.set_options("crm_config", {"have-watchdog": "", "stonith-watchdog-timeout": ""})


def set_property(draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs property set`. With `--node`, pcs 0.9 sets a node's attribute."""
    if "node" in arguments.flags:
        draft.update(
            draft.node(arguments.flags["node"]),
            "instance_attributes",
            parse_settings(arguments.words),
        )
    else:
        draft.set_options("crm_config", parse_settings(arguments.words))
        draft.note_properties(parse_settings(arguments.words))


def unset_property(draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs property unset`."""
    set_property(draft, Arguments([f"{name}=" for name in arguments.words], arguments.flags))


def set_defaults(section: str, draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs resource defaults` or `resource op defaults` to the CIB's `section`."""
    match arguments.words:
        case ["set", "create", *words]:
            parts = dict(split_clauses(words, "meta", "rule"))
            values = draft.add(draft.section(section), "meta_attributes", parse_settings(parts[""]))
            if "rule" in parts:
                rule = draft.add(values, "rule", {"score": "INFINITY"})
                fill_rule(draft, rule, split_expression(" ".join(parts["rule"])))
            draft.fill(values, parse_settings(parts.get("meta", ())))
        case ["set", "update", name, "meta", *words]:
            values, new = draft.find(name, ["meta_attributes"]), parse_settings(words)
            values[:] = [nvpair for nvpair in values if nvpair.get("name") not in new]
            draft.fill(values, new)
        case ["update", *words] | [*words]:
            draft.set_options(section, parse_settings(words))


def set_node_values(tag: str, draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs node attribute` or `node utilization` to a node's set `tag`."""
    name, *words = arguments.words
    draft.update(draft.node(valid_id(name)), tag, parse_settings(words))


def set_node_mode(verb: str, draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs node standby`, `unstandby`, `maintenance` or `unmaintenance`, as `verb` says."""
    ends_mode = verb.startswith("un")
    if not (arguments.words or ends_mode or "all" in arguments.flags):
        raise NotUnderstood("depends on the node that it is typed on; name the node")
    named_nodes = [draft.node(valid_id(name)) for name in arguments.words]
    for node in named_nodes or list(draft.section("nodes")):
        draft.update(
            node, "instance_attributes", {verb.removeprefix("un"): "" if ends_mode else "on"}
        )


def add_level(draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs stonith level add`."""
    index, target, *rest = arguments.words
    devices = ",".join(map(valid_id, _split_devices(split_words_and_settings(rest)[0])))
    attributes = {"index": str(int(index)), "devices": devices, **_level_target(target)}
    draft.add(draft.section("fencing-topology"), "fencing-level", attributes)


def remove_levels(draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs stonith level remove` or `clear`. Each word is an index, a target or a device."""
    words = [word for word in arguments.words if word not in ("target", "stonith")]
    for level in [*draft.section("fencing-topology")]:
        index_and_devices = {level.get("index"), *level.get("devices", "").split(",")}
        targets = (
            _level_target(word)
            for word in words
            if not set(_split_devices([word])) <= index_and_devices
        )
        if all(_has_attributes(level, target) for target in targets):
            draft.remove(level)


def _has_attributes(element: Element, attributes: Pairs) -> bool:
    """Return whether `element` has all `attributes`, with the same values."""
    return all(element.get(name) == value for name, value in attributes.items())


def _split_devices(words: Sequence[str]) -> list[str]:
    """Return the ids of the fence devices in `words`, each of which may be a list with commas."""
    return ",".join(words).split(",")


def _level_target(word: str) -> Pairs:
    """Return the XML attributes for a level's target, as `east`, `regexp%e.*` or `attrib%a=1`."""
    kind, _, rest = word.partition("%")
    if kind == "attrib":
        name, value = rest.split("=", 1)
        return {"target-attribute": name, "target-value": value}
    return {"target-pattern": rest} if kind == "regexp" else {"target": valid_id(rest or word)}


def set_tag(draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs tag create` or `tag update`."""
    name, *words = map(valid_id, arguments.words)
    if name not in draft.by_id:
        draft.add(draft.section("tags"), "tag", {"id": name})
    element = draft.find(name, ["tag"])
    for keyword, members in split_clauses(words, "add", "remove"):
        element[:] = [reference for reference in element if reference.get("id") not in members]
        if keyword == "remove":
            continue
        for member in members:
            draft.add(element, "obj_ref", {"id": member})


def create_alert(draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs alert create`. Options and recipients are dropped: they may be secret."""
    settings = parse_settings(split_clauses(arguments.words, "options", "meta")[0][1])
    draft.add(draft.section("alerts"), "alert", {"id": draft.free_id("alert"), **settings})
