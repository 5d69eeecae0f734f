"""What apt needs to install a user's packages: sources with their keys, and pinned versions."""

import base64
import re
import shutil
from collections.abc import Container, Iterable, Iterator, Mapping
from pathlib import Path
from urllib.parse import quote

from quorate.command import run
from quorate.lab.images import debian
from quorate.plan.sources import PackageSource, Sources

LOG = "see the run's log"
PIN = "Package: /./\nPin: version {}\nPin-Priority: 1001\n\n"
"""Of any package, so that its libraries get the same version. Above 1000, an older version wins
(apt_preferences(5)). A version that no source has changes nothing."""


def configure(etc: Path, sources: Sources, versions: Iterable[str]) -> None:
    """Write the sources and the versions into a folder that stands for /etc/apt.

    Between equal versions, apt takes the first source. So the folders come first, that of a change
    before that of the plan, and the caller puts Debian's sources into `debian.LAST_SOURCES`.

    Raises:
        LabError: a file in a folder is no package.
    """
    for name in ("sources.list.d", "preferences.d", "own"):
        shutil.rmtree(etc / name, ignore_errors=True)
        (etc / name).mkdir(parents=True)
    ordered = sorted(sources, key=lambda name: bool(sources[name].folder))[::-1]
    entries = [_entry(sources[name], etc / "own" / name) for name in ordered]
    (etc / "sources.list.d" / "quorate.sources").write_text("".join(entries))
    pinned = dict.fromkeys([*versions, *in_folders(sources).values()])
    (etc / "preferences.d" / "quorate").write_text("".join(map(PIN.format, pinned)))


def _entry(source: PackageSource, place: Path) -> str:
    """Return a source as in sources.list(5). A folder is copied, so the user's stays as it is."""
    if source.apt:
        url, suite, *components = source.line.split()
        more = f"Components: {' '.join(components)}\n" if components else ""
        more += "Check-Valid-Until: no\n" * source.may_have_expired
        key = "".join(f" {line or '.'}\n" for line in _armored(Path(source.key).read_bytes()))
        return f"Types: deb\nURIs: {url}\nSuites: {suite}\n{more}Signed-By:\n{key}\n"
    place.mkdir()
    for number, deb in enumerate(source.debs):
        shutil.copyfile(deb, place / f"{number}.deb")
    debian.index(place)
    return f"Types: deb\nURIs: copy:{quote(str(place))}\nSuites: ./\nTrusted: yes\n\n"


def _armored(key: bytes) -> list[str]:
    """Return the lines of a key as text. apt takes no path with a space in its place."""
    begin, end = (f"-----{word} PGP PUBLIC KEY BLOCK-----" for word in ("BEGIN", "END"))
    if begin.encode() not in key:
        return [begin, "", *base64.encodebytes(key).decode().split(), end]
    return [line.strip() for line in key.decode("utf-8-sig", errors="replace").strip().splitlines()]


def in_folders(sources: Sources) -> dict[str, str]:
    """Return the version of each package in the folders.

    Raises:
        LabError: a file is no package.
    """
    return {name: version for name, version, *_ in _fields(sources, "${Version}")}


def dependencies(packages: Container[str], sources: Sources) -> list[str]:
    """Return the words of the dependencies of those packages that are in the folders."""
    each = (words for name, *words in _fields(sources, "${Depends}") if name in packages)
    return [word.rstrip(",") for words in each for word in words]


def _fields(sources: Sources, field: str) -> Iterator[list[str]]:
    """Yield the name of each package in the folders, and the words of one field."""
    show = ("dpkg-deb", "--show", f"--showformat=${{Package}} {field}")
    for deb in (deb for source in sources.values() for deb in source.debs):
        yield run([*show, deb], hint="remove that file").splitlines()[-1].split()  # after warnings


def installed(status: str) -> dict[str, str]:
    """Return the version of each installed package in dpkg's status file."""
    stanzas = (dict(re.findall(r"(?m)^(\w+): (.*)", one)) for one in status.split("\n\n"))
    there = (one for one in stanzas if one.get("Status", "").endswith(" installed"))
    return {one["Package"]: one["Version"] for one in there}


def exact(packages: Mapping[str, str]) -> dict[str, str]:
    """Return the packages whose version is no pattern."""
    return {name: version for name, version in packages.items() if not re.search("[*?]", version)}
