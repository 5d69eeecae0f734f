"""XML files: the CIB, and libvirt's definition of a guest."""

import re

from lxml import etree

from quorate.site.read.source import Place, Source, Unreadable
from quorate.survival import guest_memory

Element = etree._Element
FROM_FILE = "quorate-file"
"""The attribute that names an element's file, where a CIB is joined from several."""


def parse_all(source: Source) -> list[Element]:
    """Return the top elements, at least one. No entity is expanded, and no other file is read.

    Raises:
        Unreadable: it is damaged.
    """
    prolog = r"^[^<]+|<\?xml[^>]*>|<!DOCTYPE[^[>]*>"
    text = re.sub(prolog, lambda found: "\n" * found[0].count("\n"), source.text)
    if "<!ENTITY" in text:
        raise Unreadable("it defines entities; save it again with cibadmin or virsh")
    parser = etree.XMLParser(resolve_entities=False, remove_comments=True, remove_pis=True)
    try:
        tops = etree.fromstring(f"<all>{text[: text.rfind('>') + 1]}</all>".encode(), parser)
    except etree.XMLSyntaxError as error:  # its message may quote a part of a password
        raise Unreadable(
            f"XML is damaged or cut off in line {error.lineno}; save it again"
        ) from None
    if not len(tops):
        raise Unreadable("the XML is cut off; save it again")
    for top in (found := [*tops]):
        top.tail = None
        tops.remove(top)
    return found


def place_of(file: str, element: Element) -> Place:
    """Return the line of an element."""
    return Place(element.get(FROM_FILE, file), getattr(element, "sourceline", None) or 1)


class Guest:
    """The definition of a guest."""

    def __init__(self, source: Source) -> None:
        self.root, self.file = parse_all(source)[0], source.name
        self.name, self.place = self.root.findtext("name") or "", self.at(self.root)
        self.disks = {
            one.get("dev") or one.get("file") or "": self.at(one)
            for disk in self.root.iterfind("devices/disk")
            for one in disk.iterfind("source")
            if disk.get("device", "disk") == "disk"
        }
        sources = self.root.iterfind("devices/interface/source")
        self.networks = [one.get("network") or one.get("bridge") or "" for one in sources]

    def at(self, element: Element) -> Place:
        """Return the line of an element."""
        return place_of(self.file, element)

    @property
    def memory_mib(self) -> int:
        """The memory that it takes, at which its balloon holds it; 0 if the file does not say."""
        return guest_memory.taken_mib(self.root)

    @property
    def maximum_mib(self) -> int:
        """The memory that it boots with; 0 if the file does not say."""
        return guest_memory.boot_mib(self.root)
