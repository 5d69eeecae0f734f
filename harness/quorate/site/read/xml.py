"""XML files: the CIB, and libvirt's definition of a guest."""

import re

from lxml import etree

from quorate.site.read.source import Place, Source, Unreadable

Element = etree._Element


def parse(source: Source) -> Element:
    """Return the root. No entity is expanded, and no other file is read.

    Raises:
        Unreadable: it is damaged.
    """
    text = re.sub(r"^[^<]*(<\?xml[^>]*>)?", lambda found: "\n" * found[0].count("\n"), source.text)
    if "<!ENTITY" in text:
        raise Unreadable("it defines entities; save it again with cibadmin or virsh")
    parser = etree.XMLParser(resolve_entities=False, remove_comments=True, remove_pis=True)
    try:
        return etree.fromstring(text[: text.rfind(">") + 1].encode(), parser)
    except etree.XMLSyntaxError as error:
        raise Unreadable(f"damaged XML ({error.msg}); save it again") from None


def place_of(file: str, element: Element) -> Place:
    """Return the line of an element."""
    return Place(file, getattr(element, "sourceline", None) or 1)


class Guest:
    """The definition of a guest."""

    def __init__(self, source: Source) -> None:
        self.root, self.file = parse(source), source.name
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
        """Its memory; 0 if the file does not say."""
        for memory in self.root.iterfind("memory"):
            unit, size = memory.get("unit", "k").lower(), (memory.text or "").strip()
            factor = (1000 if len(unit) == 2 else 1024) ** "bkmgt".find(unit[:1])
            return int(int(size[:18]) * factor) >> 20 if size.isdecimal() else 0
        return 0
