"""The devices of a node's fstab, and the devices that it has: the output of collect_fstab.sh."""

import re
from collections import defaultdict
from pathlib import PurePosixPath
from typing import Literal, NamedTuple

from quorate.site.read.running import Running
from quorate.site.read.source import Place

TAG = re.compile(r"""(UUID|LABEL|PARTUUID|PARTLABEL)=["']?(.*?)["']?""")
OVER_NETWORK = ("gfs", "gfs2", "ocfs2", "lustre")
"""systemd mounts these after the network, as with `_netdev`."""
ON_DEMAND = ("x-systemd.automount", "comment=systemd.automount")
WANTED_BY_OTHER_UNITS = ("x-systemd.wanted-by", "x-systemd.required-by")


class Mount(NamedTuple):
    """A line of fstab that names a device or an image."""

    place: Place
    source: str
    target: str
    type: str
    options: list[str]
    found: str
    """The path to which the source leads, `missing` or `unknown`. A tag has none."""

    def _option_wins(self, option: str, opposite: str) -> bool:
        """Return whether the mount has `option`, and no `opposite` after it."""
        deciding = [word for word in self.options if word in (option, opposite)]
        return bool(deciding) and deciding[-1] == option

    @property
    def is_automatic(self) -> bool:
        """Whether a boot tries to mount the source."""
        return not self._option_wins("noauto", "auto")

    @property
    def is_required(self) -> bool:
        """Whether a boot waits for this mount, before the network is up."""
        is_late = self.type in OVER_NETWORK or "_netdev" in self.options
        is_apart = any(option in self.options for option in (*ON_DEMAND, *WANTED_BY_OTHER_UNITS))
        return self.is_automatic and not (
            self._option_wins("nofail", "fail") or is_late or is_apart
        )


class Fstab:
    """The mounts and block devices of one node. Without the output, it has no mounts."""

    def __init__(self, node: Running) -> None:
        self.mounts = [
            Mount(place, _unescape(line[1]), _unescape(line[2]), line[3], line[4].split(), line[5])
            for place, line in node.lines("fstab", r"entry\t(.*)\t(.*)\t(.*)\t(.*)\t(.*)")
        ]
        self.unparsed = [
            (place, line[1]) for place, line in node.lines("fstab", r"unparsed\t(\d+)")
        ]
        links = (line for _, line in node.lines("fstab", r"link\t(.+)\t(.+)"))
        self._links = {_unescape(line[1]): PurePosixPath(line[2]).name for line in links}
        self._below = defaultdict[str, list[str]](list)
        for _, line in node.lines("fstab", r"below\t(.+)\t(.+)"):
            self._below[line[1]].append(line[2])

    def state(self, mount: Mount) -> Literal["there", "missing", "unknown"]:
        """Return whether the device of `mount` is "there", "missing" or "unknown" on the node."""
        if not TAG.fullmatch(mount.source):
            if mount.found.startswith("/") or mount.source == "/dev/root":
                return "there"
            return "missing" if mount.found == "missing" else "unknown"
        if path_of(mount.source) in self._links:
            return "there"
        return (
            "missing" if any(link.startswith("/dev/disk/") for link in self._links) else "unknown"
        )

    def names(self, mount: Mount) -> set[str]:
        """Return all paths that the source of a mount has on this node."""
        path = path_of(mount.source)
        device = self._links.get(path) or mount.found.partition("/dev/")[2]
        same = (link for link, target in self._links.items() if target == device)
        return {path, f"/dev/{device}", *same} if device else {path}

    def below(self, paths: set[str]) -> set[str]:
        """Return the devices on which the devices at `paths` lie, at any depth."""
        devices, last = set[str](), paths
        while last:
            lower = (name for path in last for name in self._below[path.removeprefix("/dev/")])
            last = {f"/dev/{name}" for name in lower} - devices
            devices |= last
        return devices


def path_of(source: str) -> str:
    """Return the link that udev makes for a tag such as `UUID=…`. Any other source stays."""
    tag = TAG.fullmatch(source)
    return f"/dev/disk/by-{tag[1].lower()}/{tag[2]}" if tag else source


def _unescape(text: str) -> str:
    """Return `text` with its hexadecimal escapes decoded.

    findmnt and udev both escape bytes, but not the same ones.
    """
    raw = re.sub(rb"\\x([\da-f]{2})", lambda code: bytes.fromhex(code[1].decode()), text.encode())
    return raw.decode(errors="replace")
