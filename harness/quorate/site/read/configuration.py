"""The files of a site, each read by the reader of its kind."""

from collections.abc import Callable, Iterator
from typing import TypeVar

from lxml import etree

from quorate.site import tools
from quorate.site.read import crm_text, sections, xml
from quorate.site.read.cib import Cib, score
from quorate.site.read.corosync import Corosync
from quorate.site.read.files import Files
from quorate.site.read.source import Place, Remark, Source, Unreadable

T = TypeVar("T")


class Configuration:
    """What the files say, and what could not be read."""

    def __init__(self, files: Files) -> None:
        self._files = files
        self.unread: list[Remark] = []
        """Lines and files that make no sense."""
        self.failed: list[str] = []
        """Files that may be right, but whose program is missing or gave no result."""
        self.cibs = sorted(self._each("cib", _cib), key=_age, reverse=True)
        """Each copy of Pacemaker's configuration, the best first."""
        self.cibs += self._each("crm", lambda source: crm_text.read(source, self.unread))
        self.corosyncs = [*map(Corosync, self._each("corosync", self._sections))]
        self.drbd_files = [*self._each("drbd", self._sections)]
        self.definitions = [*self._each("guest", xml.Guest)]

    def _each(self, kind: str, read: Callable[[Source], T]) -> Iterator[T]:
        for source in self._files.of(kind):
            try:
                yield read(source)
            except Unreadable as error:
                self.unread.append(Remark(Place(source.name), str(error)))
            except tools.Failed as error:
                self.failed.append(f"{source.name}: {error}")

    def _sections(self, source: Source) -> sections.Entry:
        return sections.parse(source, self.unread)


def _cib(source: Source) -> Cib:
    root = xml.parse(source)
    if root.tag == "configuration":
        root, configuration = etree.Element("cib"), root
        root.append(configuration)
    if root.find("configuration") is None:
        raise Unreadable("it has no configuration; save the output of `cibadmin -Q`")
    before_1_0 = root.find("configuration//attributes") is not None
    return Cib(root, source.name, whole=not before_1_0)


def _age(cib: Cib) -> tuple[int, ...]:
    version = (score(cib.root.get(name)) for name in ("admin_epoch", "epoch", "num_updates"))
    return (*version, len(cib.root.findall("status/*")))
