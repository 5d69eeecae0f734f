"""Where the nodes get packages from beside Debian: a folder of .deb files, or an apt source."""

import base64
import hashlib
import re
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Annotated, Any

from pydantic import Field

from quorate.plan.strict_yaml import StrictModel

SourceName = Annotated[str, Field(pattern=r"^[a-z0-9][a-z0-9-]{0,30}$")]
SOURCES = "sources by name, as `own: {folder: debs}`"
OPTIONS = re.compile(r"\s*(?:deb\s+)?(?:\[([^]]*)\]\s*)?")
"""What comes before the URL in a line of sources.list."""
EXPIRED = "check-valid-until=no"
APT = re.compile(r"(https?://[\w.:\[\]-]+(?:/[\w./%+~=:-]*)?(?: +[\w./+~-]+)+)")
"""The rest of that line. A login in it would get into reports."""
ARMORED = re.compile(
    rb"(?ms)-----BEGIN PGP PUBLIC KEY BLOCK-----.*?^[ \t]*([A-Za-z0-9+/]{12}).*-----END PGP"
)
PUBLIC_KEY = re.compile(rb"(?s)[\x98-\x9a\xc6].{1,5}[\x03-\x06]")
"""The packet's type in the old or the new format, its length, and the key's version."""


class PackageSource(StrictModel):
    """Packages beside Debian's: `folder`, or `apt` with `key`. Paths start from this file."""

    folder: str = Field(default="", description="a folder with .deb files")
    """Its packages take the place of Debian's, also of newer ones."""
    apt: str = Field(default="", description="a URL, a suite and components, as in sources.list")
    """An apt source. The newest version in any source is installed. Begin with
    `deb [check-valid-until=no]` for a source that has expired, such as a snapshot."""
    key: str = Field(default="", description="a file with a public key")
    """The key that has signed it, as `.asc` or `.gpg`."""

    @property
    def debs(self) -> list[Path]:
        """The .deb files in the source's folder."""
        return sorted(Path(self.folder).glob("*.deb")) if self.folder else []

    @property
    def line(self) -> str:
        """The URL, the suite and the components in `apt`; "" if that is malformed."""
        match = APT.fullmatch(OPTIONS.sub("", self.apt, count=1).strip())
        return match[1] if match else ""

    @property
    def options(self) -> set[str]:
        """The options in the brackets of `apt`."""
        return {*OPTIONS.findall(self.apt)[0].split()}

    @property
    def may_have_expired(self) -> bool:
        """Whether apt shall take the source's lists after their last day."""
        return EXPIRED in self.options


Sources = Mapping[str, PackageSource]


def wrong_sources(sources: Sources) -> Iterator[str]:
    """Yield each mistake in the package `sources`, with what to write."""
    for name, source in sources.items():
        key = f"sources.{name}"
        if bool(source.folder) == bool(source.apt) or (source.folder and source.key):
            yield f"{key}: write `folder`, or `apt` and `key`"
        elif source.folder and not source.debs:
            yield f"{key}.folder: no .deb file in {source.folder}; name a folder that has some"
        elif source.options - {EXPIRED}:
            way_out = "leave out the brackets, and name the key's file in `key`"
            yield f"{key}.apt: {way_out}; the only option that it takes is [{EXPIRED}]"
        elif source.apt and not source.line:
            example = "https://packages.example.com/debian trixie main"
            yield f"{key}.apt: write a URL without a login, a suite and components, as {example}"
        elif source.apt and not Path(source.key).is_file():
            yield f"{key}.key: {'no such file' if source.key else 'missing'}; name the source's key"
        elif source.apt and (why := _why_no_key(Path(source.key))):
            yield f"{key}.key: {source.key}: {why}; name the source's public key, as .asc or .gpg"


def _why_no_key(file: Path) -> str:
    """Return why `file` is no public key of OpenPGP, or "" if it is one.

    A key begins with its packet (RFC 9580), also in armor.
    """
    try:
        content = file.read_bytes()
        if armored := ARMORED.search(content):
            content = base64.b64decode(armored[1])
    except OSError as error:
        return str(error.strerror)
    return "" if PUBLIC_KEY.match(content) else "this is no public key of OpenPGP"


def anchored(content: dict[str, Any], file: Path) -> dict[str, Any]:
    """Return the `content` of `file`, with the paths in its `sources` made absolute."""
    sources = content.get("sources")
    if not isinstance(sources, dict):
        return content
    for source in sources.values():
        if not isinstance(source, dict):
            continue
        for key in ("folder", "key"):
            if source.get(key) and isinstance(source[key], str):
                source[key] = str(file.absolute().parent / Path(source[key]).expanduser())
    return content


def digest_of_sources(sources: Sources) -> str:
    """Return a digest of the lines, keys and packages of `sources`; "" without any."""
    total = hashlib.sha256()
    for source in sources.values():
        total.update(source.line.encode())
        files = [Path(source.key)] if source.key else source.debs
        for file in files:
            with file.open("rb") as content:
                total.update(hashlib.file_digest(content, "sha256").digest())
    return total.hexdigest()[:12] if sources else ""
