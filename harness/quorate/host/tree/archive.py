"""Debian's archive: its signed list of packages, and their files, each verified by its hash."""

import hashlib
import http.client
import lzma
import os
import re
import urllib.request
from collections.abc import Iterable
from pathlib import Path
from typing import NamedTuple

from .common import RELEASE, Meter, TreeError, replace
from .signature import signed_text

DEFAULT_MIRROR = "http://deb.debian.org/debian"
INDEX = "main/binary-amd64/Packages.xz"
OTHER_WAY = "name another mirror in QUORATE_MIRROR, or a proxy in http_proxy"
TIMEOUT_S = 30
LONGEST_RELEASE = 2**22


class DebianPackage(NamedTuple):
    """An entry in the list of packages."""

    fields: dict[str, str]

    @property
    def needs(self) -> list[list[str]]:
        """For each dependency, the names of the packages that meet it."""
        listed = ",".join(self.fields.get(key, "") for key in ("Pre-Depends", "Depends"))
        return [
            re.findall(r"(?:^|\|) *([\w.+-]+)", dependency)
            for dependency in listed.split(",")
            if dependency
        ]

    @property
    def file_name(self) -> str:
        """The name under which apt keeps its file."""
        words = (self.fields[key] for key in ("Package", "Version", "Architecture"))
        return "_".join(words).replace(":", "%3a") + ".deb"


def mirror() -> str:
    """Return the URL of the archive.

    Raises:
        TreeError: QUORATE_MIRROR is no URL. The message does not quote it: it may have a password.
    """
    url = os.environ.get("QUORATE_MIRROR") or DEFAULT_MIRROR
    if not re.fullmatch(r"https?://[\w.:\[\]-]+(/[\w./~%+-]*)?", url):
        raise TreeError(f"QUORATE_MIRROR: write a URL without a login, such as {DEFAULT_MIRROR}")
    return url.rstrip("/")


def package_list(cache: Path) -> dict[str, DebianPackage]:
    """Return the packages of the release by their names.

    Raises:
        TreeError: the mirror does not answer, or Debian has not signed what it sends.
    """
    path = f"dists/{RELEASE}"
    text = signed_text(_download(f"{path}/InRelease", LONGEST_RELEASE))
    if text is None:
        raise TreeError(f"{mirror()}/{path}/InRelease has no good signature of Debian; {OTHER_WAY}")
    listed = re.search(rf"(?m)^ ([0-9a-f]{{64}}) +(\d+) {re.escape(INDEX)}$", text)
    if not listed or f"Codename: {RELEASE}" not in text.splitlines():
        raise TreeError(f"{mirror()}/{path}/InRelease is not that of Debian 13; {OTHER_WAY}")
    index = _fetch_verified(f"{path}/{INDEX}", listed[1], int(listed[2]), cache / "Packages.xz")
    stanzas = lzma.decompress(index.read_bytes()).decode().strip().split("\n\n")
    keys = "Package|Version|Architecture|Essential|Pre-Depends|Depends|Filename|Size|SHA256"
    field = re.compile(rf"(?m)^({keys}): (.*)")
    packages = (DebianPackage(dict(field.findall(stanza))) for stanza in stanzas)
    return {package.fields["Package"]: package for package in packages}


def with_needs(names: Iterable[str], packages: dict[str, DebianPackage]) -> list[DebianPackage]:
    """Return the named packages and all that they need. A virtual package must be named itself."""
    chosen: dict[str, DebianPackage] = {}
    wanted = [[name] for name in names]
    for choices in wanted:
        real = [name for name in choices if name in packages]
        if real and not chosen.keys() & real:
            chosen[real[0]] = packages[real[0]]
            wanted.extend(packages[real[0]].needs)
    return [*chosen.values()]


def fetch(packages: list[DebianPackage], cache: Path) -> list[Path]:
    """Return the files of packages. Those that an interrupted build has fetched are kept."""
    meter, files = Meter(), []
    for number, package in enumerate(packages, start=1):
        meter.show(f"fetching Debian's installer: package {number} of {len(packages)}")
        path, digest, size = (package.fields[key] for key in ("Filename", "SHA256", "Size"))
        files.append(_fetch_verified(path, digest, int(size), cache / package.file_name))
    return files


def _fetch_verified(path: str, digest: str, size: int, file: Path) -> Path:
    """Download `path` of the archive to `file`, unless that has the SHA-256 `digest` already."""
    if not file.exists() or hashlib.sha256(file.read_bytes()).hexdigest() != digest:
        content = _download(path, size)
        if hashlib.sha256(content).hexdigest() != digest:
            raise TreeError(f"{mirror()}/{path} is not what Debian has signed; {OTHER_WAY}")
        replace(file, content)
    return file


def _download(path: str, longest: int) -> bytes:
    """Return the content of `path` in the archive. Stop reading beyond `longest` bytes."""
    url, meter = f"{mirror()}/{path}", Meter()
    try:
        with urllib.request.build_opener().open(url, timeout=TIMEOUT_S) as answer:
            content = bytearray()
            while len(content) <= longest and (part := answer.read(2**18)):
                content += part
                if len(content) >= 2**21:
                    meter.show(f"fetching {Path(path).name}: {len(content) >> 20} MiB")
            return bytes(content)
    except (OSError, http.client.HTTPException) as error:
        why = "the proxy's URL is wrong" if isinstance(error, http.client.InvalidURL) else error
        reason = getattr(why, "reason", why)
        getattr(error, "close", lambda: None)()
        raise TreeError(f"{url} cannot be fetched ({reason}); {OTHER_WAY}, or try again") from None
