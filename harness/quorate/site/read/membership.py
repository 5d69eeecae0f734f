"""What pcs says about Corosync and SBD, as the corosync.conf that it would write."""

from collections.abc import Mapping

from quorate.site.read.sections import Directive
from quorate.site.read.source import Place, Source


class Membership:
    """The nodes of a cluster, and changes to its settings."""

    def __init__(self) -> None:
        self.nodes: dict[str, tuple[Place, dict[str, str]]] = {}
        self.changes: list[tuple[str, Directive]] = []
        """Each with the path of its section. An entry without a value removes."""
        self.is_change = True
        """Whether it changes a corosync.conf, rather than describing one."""
        self.sbd: Source | None = None

    def set(self, place: Place, path: str, pairs: Mapping[str, str]) -> None:
        """Note that `pairs` are set in the section `path`, such as `quorum device net`."""
        self.changes += [(path, Directive(name, place, value)) for name, value in pairs.items()]

    def as_file(self) -> Directive:
        """Return a parsed corosync.conf that has only these nodes and changes."""
        place = self.changes[0][1].place
        file = Directive("corosync", place)
        _replace_entry(
            _ensure_section(file, "quorum", place),
            Directive("provider", place, "corosync_votequorum"),
        )
        self.apply(file)
        return file

    def apply(self, file: Directive) -> None:
        """Add these nodes and changes to the parsed corosync.conf `file`."""
        for name, (place, keys) in self.nodes.items():
            nodes = _ensure_section(file, "nodelist", place).entries
            if all(node["name"].value != name for node in nodes):
                number = 1 + max((node["nodeid"].number(0) for node in nodes), default=0)
                settings = {"name": name, "nodeid": str(number), **keys}
                entries = [Directive(key, place, value) for key, value in settings.items()]
                nodes.append(Directive("node", place, entries=entries, is_section=True))
        for path, entry in self.changes:
            _replace_entry(_ensure_section(file, path, entry.place), entry)
        if self.nodes or any(path.startswith("quorum") for path, _ in self.changes):
            self._break_ties(file["quorum"], len(file["nodelist"].all("node")))

    def _break_ties(self, quorum: Directive, node_count: int) -> None:
        """Set `auto_tie_breaker` and `two_node` in `quorum`, as pcs does by itself."""
        is_even = node_count > 0 and node_count % 2 == 0 and not quorum["device"]
        if is_even and self.sbd and "SBD_DEVICE=" not in self.sbd.text:
            _replace_entry(quorum, Directive("auto_tie_breaker", quorum.place, "1"))
        two_node = is_even and node_count == 2 and not quorum["auto_tie_breaker"].number(0)
        _replace_entry(quorum, Directive("two_node", quorum.place, "1" if two_node else ""))


def _ensure_section(section: Directive, path: str, place: Place) -> Directive:
    """Return the section at `path` below `section`. Missing ones are added at `place`."""
    for name in path.split():
        if not section[name]:
            section.entries.append(Directive(name, place, is_section=True))
        section = section[name]
    return section


def _replace_entry(section: Directive, entry: Directive) -> None:
    """Put `entry` into `section` in place of its namesakes. Without a value, it only removes."""
    section.entries = [other for other in section.entries if other.name != entry.name]
    if entry.value:
        section.entries.append(entry)
