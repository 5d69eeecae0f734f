"""The files of a cluster below a path: one file, a folder, or an archive."""

import hashlib
import json
import os
import re
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path
from typing import IO

from quorate.encoding import UNMARKED, ZEROS_BETWEEN
from quorate.errors import InputError
from quorate.risks.file import NAME as RISKS
from quorate.risks.risk import Risk
from quorate.site.read import kinds, paste, post, reports
from quorate.site.read.reports import ASIDE
from quorate.site.read.source import (
    Place,
    Remark,
    Source,
    decode,
    is_installed,
    refused_encoding,
    typeset_lines,
)
from quorate.site.read.walk import ARCHIVE, PACKED, FoundFile, Walk

HEAD, LARGEST, ALTOGETHER = 2**15, 2**24, 2**26
"""Bytes: those that tell a file's kind, the limit for a file, and for all that are kept. The CIB of
500 resources has 2 MiB."""
LONG = 2**20
"""Bytes of a file that is parsed only when all have been found, and are not too much."""
REPORT_FILES = r"cib\.txt|crm_(mon|verify)\.\w+|members\.txt"
FOREIGN = "no part of a cluster's configuration"
DOCUMENT = "a document with a configuration, which may not be in use; name the file to read it"
STATUS = "a status, not the configuration; type `pcs cluster cib > cib.xml`"
NOT_COPIED = "`--fixes` has not copied them"
NO_FILE = "a pipe, a device, or a link that leads nowhere"
AUTOMATION = "files of Ansible are not read; give the output of `cibadmin -Q` instead"


@dataclass
class Files:
    """The files below a path: those with a configuration, and why the others were not read."""

    name: str
    sources: list[Source] = field(default_factory=list)
    skipped: dict[str, list[str]] = field(default_factory=dict)
    """By the reason."""
    damaged: list[str] = field(default_factory=list)
    other_lines: dict[str, list[int]] = field(default_factory=dict)
    """The lines of each file that are no configuration, such as the sentences of a mail."""
    states: list[Source] = field(default_factory=list)
    """The files with a status of DRBD, Pacemaker or Corosync, as a whole."""
    typeset: list[Remark] = field(default_factory=list)
    """The typographic characters in scripts and installed files."""
    encodings: list[Remark] = field(default_factory=list)
    """The installed files of DRBD and Corosync whose encoding only Quorate takes."""
    unfollowed: list[Remark] = field(default_factory=list)
    """The first word and a digest of each of the `other_lines`."""
    digests: dict[str, str] = field(default_factory=dict)
    """Of each file without a configuration, so that a gate sees that it has changed."""
    risks: list[Risk] = field(default_factory=list)
    """From the files of accepted risks beside them, and from options."""
    _promised: dict[str, str] = field(default_factory=dict)
    _size: int = 0

    def of(self, *kinds: str) -> list[Source]:
        """Return the sources of one of `kinds`, such as "cib" or "drbd"."""
        return [source for source in self.sources if source.kind in kinds]

    def on_node(self, node: str) -> list[Source] | None:
        """Return the files of a node, or None if `quorate collect` has made no folder for it."""
        folder = self._folder_of(node)
        if folder is None:
            return None
        return [source for source in self.sources if source.name.startswith(folder)]

    def has(self, node: str, path: str) -> bool | None:
        """Return whether a node has a file that `quorate collect` fetches; None if unknown."""
        folder = self._folder_of(node)
        if folder is None or any(map(Path(path).is_relative_to, self.unreadable_on(node))):
            return None
        return folder + os.path.normpath(path).lstrip("/") in self._texts

    def unreadable_on(self, node: str) -> list[str]:
        """Return the paths that a node has, but `quorate collect` could not read."""
        text = self._texts.get(f"{self._folder_of(node)}unreadable.txt", "")
        return [line for line in text.splitlines() if line]

    @cached_property
    def _texts(self) -> dict[str, str]:
        """The text of each file by its name; "" if skipped. Ask only when all have been found."""
        skipped = {name: "" for names in self.skipped.values() for name in names}
        return skipped | {source.name: source.text for source in self.sources}

    @cached_property
    def _folders(self) -> dict[str, str]:
        """The folder that `quorate collect` has made for each node, by its name in lower case.

        Only `collect` writes the list of missing handlers. Other folders may lack any file.
        """
        folders = [source.name.rpartition("/")[0] for source in self.of("missing")]
        return {folder.rpartition("/")[2].lower(): f"{folder}/" for folder in folders}

    def _folder_of(self, node: str) -> str | None:
        """Return the collected folder of `node`, known by its full or its short name, or None."""
        folders = self._folders
        wanted = node.lower()
        short_name = wanted.partition(".")[0]
        alike = [host for host in folders if host.partition(".")[0] == wanted or host == short_name]
        return folders.get(wanted) or (folders[alike[0]] if len(alike) == 1 else None)

    def skip(self, name: str, why: str = FOREIGN) -> None:
        """Note that the file `name` is not read, for the reason `why`."""
        self.skipped.setdefault(why, []).append(name)

    def join(self, other: Files) -> None:
        """Add the files in `other`, which were found below another path."""
        self.sources += other.sources
        self.damaged += other.damaged
        self.states += other.states
        self.typeset += other.typeset
        self.encodings += other.encodings
        self.risks += other.risks
        self.unfollowed += other.unfollowed
        self.digests |= other.digests
        self.other_lines |= other.other_lines
        for why, names in other.skipped.items():
            self.skipped.setdefault(why, []).extend(names)

    def read(self, name: str, stream: IO[bytes], put_off: dict[str, bytes] | None = None) -> None:
        """Read the file `name` from `stream`, and keep it if it is part of a cluster.

        A long one goes to `put_off` for later.
        """
        head = stream.read(HEAD)
        text = decode(head, name)
        if why := _why_not_read(name, text, is_named=name == self.name):
            self.skip(name, why)
            self.digests[name] = _digest(text)
        elif ZEROS_BETWEEN.search(text) and _may_be_configuration(name, _without_zeros(head, name)):
            self.damaged.append(f"{name}: {UNMARKED}")
        elif _has_holes(name, text):
            self.damaged.append(f"{name}: it has zero bytes in its text; copy it again")
        elif "\0" in text or (len(head) == HEAD and not _may_be_configuration(name, text)):
            self.pass_over(name, text)
        elif len(data := head + stream.read(LARGEST)) > LARGEST:
            self.damaged.append(f"{name}: more than {LARGEST >> 20} MiB; is it a log?")
        elif put_off is not None and len(data) > LONG:
            put_off[name] = data
            self._size += len(data)
        else:
            self._split_and_keep(name, text if data == head else decode(data, name), data)
        if self._size > ALTOGETHER:
            raise InputError(f"{self.name}: over {ALTOGETHER >> 20} MiB to check; name one cluster")

    def read_long(self, put_off: dict[str, bytes], order: dict[str, int]) -> None:
        """Read the long files that `read` left in `put_off`, and sort all sources by `order`.

        `order` has the position of each file among all.
        """
        for name, data in put_off.items():
            self._size -= len(data)
            self._split_and_keep(name, decode(data, name), data)
        self.sources.sort(key=lambda source: order[source.name])
        self.states.sort(key=lambda source: order[source.name])

    def _split_and_keep(self, name: str, text: str, data: bytes) -> None:
        """Split the `text` of the file `name` into sources, and keep them with their remarks."""
        is_wrapper = text.startswith("#!") and kinds.WRAPPER.search(text)
        kind = "wrapper" if is_wrapper else kinds.by_name(name, kinds.BY_NAME)
        if Path(name).name == "drbd.conf" and _has_only_comments(text):
            kind = "drbd"  # it includes nothing
        if kind:
            contents = paste.Split([Source(name, kind, text)], [])
        else:
            contents = post.split(name, text, is_quoted=data.startswith(b">") or b"\n>" in data)
        if contents.has_status:
            self.states.append(Source(name, "status", text))
        if contents.sources or contents.has_status:
            self._size += len(text)
        if contents.sources and not reports.ONLY_STATE.search(name):
            self.sources += contents.sources
            self._note_other_lines(name, text, contents.others)
            is_parsed = {source.kind for source in contents.sources} <= {
                "drbd",
                "corosync",
                "wrapper",
            }
            if is_parsed and is_installed(name, text) and (why := refused_encoding(data)):
                self.encodings.append(Remark(Place(name), f"{Path(name).name} {why}"))
            if not kind and is_installed(name, text):
                self.typeset += typeset_lines(name, data)
        elif contents.has_status and not kinds.by_name(name, kinds.EXPECTED):
            self.skip(name, STATUS)
        else:
            self.pass_over(name, text)

    def _note_other_lines(self, name: str, text: str, numbers: list[int]) -> None:
        """Note the lines `numbers` of `text` as no configuration, by first word and digest."""
        self.other_lines[name] = numbers
        lines = ["", *text.split("\n")]
        for number in numbers:
            if number < len(lines):
                word = "".join(re.findall(r"^\s*([\w/.-]+)", lines[number]))
                summary = f"{word} {_digest(lines[number])}"
                self.unfollowed.append(Remark(Place(name, number), summary))

    def pass_over(self, name: str, text: str) -> None:
        """Skip the file `name`, which has no configuration.

        It is an error if it should have one.
        """
        expected = "cib" if kinds.FAILURE.match(text) else kinds.by_name(name, kinds.EXPECTED)
        is_empty, is_comment = not text.strip(), _has_only_comments(text)
        is_meant = is_empty and (name == self.name or name.endswith((".xml", "config.txt")))
        what = "it is empty" if is_empty else "it has no configuration that can be read"
        way_out = "save the output of `cibadmin -Q`" if expected == "cib" else "copy it again"
        self.skip(name)
        if not (is_empty or is_comment):
            self.digests[name] = _digest(text)
        if is_meant or (expected and not (is_comment and expected == "drbd")):
            self._promised[name] = f"{name}: {what}; {way_out}"

    def drop_strays(self) -> None:
        """Forget the files of an sos or crm report that are outside the places for a cluster's.

        Only its last file may show that a folder is such a report.
        """
        read = {source.name for source in (*self.sources, *self.states)}
        damaged = {line.partition(": ")[0] for line in self.damaged} - {self.name}
        strays = reports.stray_files(read.union(damaged, *self.skipped.values()))
        self.sources = [source for source in self.sources if source.name not in strays]
        self.states = [source for source in self.states if source.name not in strays]
        self.typeset = [remark for remark in self.typeset if remark.place.file not in strays]
        self.encodings = [remark for remark in self.encodings if remark.place.file not in strays]
        self.damaged = [line for line in self.damaged if line.partition(": ")[0] not in strays]
        for name in sorted(strays):
            self.other_lines.pop(name, None)
            self.digests.pop(name, None)
            self._promised.pop(name, None)
            if name in read:
                self.skip(name, "not where a report keeps a cluster's files; name it to read it")

    def finish(self) -> None:
        """Report as damaged each file that lacks the content which its name promises.

        The files of crm_report that lie beside a CIB are excepted.
        """
        with_cib = {Path(source.name).parent for source in self.of("cib")}
        for name, message in self._promised.items():
            path = Path(name)
            if not (path.parent in with_cib and re.fullmatch(REPORT_FILES, path.name)):
                self.damaged.append(message)


def _has_only_comments(text: str) -> bool:
    """Return whether `text` has comments and nothing else."""
    return bool(text.strip()) and not re.sub("#.*", "", text).strip()


def _digest(text: str) -> str:
    """Return 8 hex digits that identify `text`, whatever its spaces and line breaks."""
    return hashlib.sha256(" ".join(text.split()).encode(errors="replace")).hexdigest()[:8]


def _why_not_read(name: str, head: str, *, is_named: bool) -> str:
    """Return why the file `name` is skipped as YAML, a template or a manifest, or else "".

    Of a playbook that the user names, the commands are read.
    """
    is_yaml = name.endswith((".yml", ".yaml")) or re.search(r"(group|host)_vars/", name)
    if is_yaml and not (is_named and post.split(name, head).sources):
        return AUTOMATION if kinds.AUTOMATION.search(head) else FOREIGN
    if name.endswith((".j2", ".erb", ".epp", ".pp")) or kinds.MANIFEST.search(head):
        return "a template or a manifest; check the files that are made from it"
    return ""


def _has_holes(name: str, head: str) -> bool:
    """Return whether `head` is a configuration with zeros in a few places, and no binary file."""
    text, holes = re.subn("\0+", "", head)
    return 0 < holes < 4 and bool(post.split(name, text).sources)


def _without_zeros(head: bytes, name: str) -> str:
    """Return `head` as text without its zero bytes, as if it were UTF-16 without a mark."""
    return decode(head.replace(b"\0", b"").lstrip(b"\xff\xfe"), name)


def _may_be_configuration(name: str, head: str) -> bool:
    """Return whether a file's `name` or its beginning `head` suggests a cluster's configuration."""
    named = kinds.by_name(name, kinds.BY_NAME | kinds.EXPECTED)
    return bool(named or post.split(name, head).sources)


def find(path: Path) -> Files:
    """Return the cluster's files at `path`: a file, a folder or an archive.

    Raises:
        InputError: it is not there, or too large.
    """
    files = Files(str(path))
    put_off: dict[str, bytes] = {}
    order: dict[str, int] = {}

    def visit(file: FoundFile) -> None:
        """Read `file`, or note why it is skipped."""
        order[file.name] = len(order)
        if file.inner == reports.LEFT_OUT and not file.is_special:
            _note_not_copied(files, file)
        if reports.WRITTEN_BY_FIXES.search(file.inner):
            return
        if Path(file.name) == path / RISKS:  # `clusters` reads it, with that of the project
            return
        if _is_wanted(file):
            with walk.unpacked(file) as stream:
                files.read(file.name, stream, put_off)
        elif reports.DOCUMENT.search(file.inner) and not file.is_special:
            with walk.unpacked(file) as stream:
                has_part = post.split(file.name, decode(stream.read(HEAD), file.name)).sources
            files.skip(file.name, DOCUMENT if has_part else FOREIGN)
        else:
            files.skip(file.name, NO_FILE if file.is_special else FOREIGN)

    walk = Walk(visit, files.damaged, leave_out=files.skip)
    walk.through(path)
    files.read_long(put_off, order)
    if path.is_dir() or ARCHIVE.search(path.name):
        files.drop_strays()
    files.finish()
    return files


def _note_not_copied(files: Files, listing: FoundFile) -> None:
    """Note the files that `--fixes` has left out of its copy. A rule may ask whether one exists."""
    try:
        with listing.open() as stream:
            has_content = dict(json.load(stream))
    except ValueError, TypeError:
        files.damaged.append(f"{listing.name}: is damaged; type `quorate check --fixes` again")
        return
    for inner in has_content:
        name = listing.name.removesuffix(reports.LEFT_OUT) + str(inner)
        if not os.path.lexists(name):
            files.skip(name, NOT_COPIED)
            if has_content[inner]:
                files.digests[name] = "unknown"


def _is_wanted(file: FoundFile) -> bool:
    """Return whether to read `file`. A broken link for a cluster's file or node is reported so."""
    if ASIDE.search(file.inner) and not (file.path and _is_only_packed(file.path)):
        return False
    if file.is_special:
        name = Path(file.name).name
        may_be_node = name == file.inner and "." not in name
        is_missed = may_be_node or bool(kinds.by_name(name, kinds.EXPECTED))
        return is_missed and not os.path.exists(file.name)  # noqa: PTH110
    return True


def _is_only_packed(file: Path) -> bool:
    """Return whether `file` is a packed cib.xml or corosync.conf without a plain one beside it."""
    is_packed = file.suffix in PACKED and file.stem in ("cib.xml", "corosync.conf")
    return is_packed and not file.with_suffix("").exists()
