"""The files of a twin as a site. Each start of pytest imports this, so it needs no rules."""

from collections.abc import Mapping

from quorate.plan.twin import CIB, COROSYNC, DRBD, DRBD_9, WRAPPER
from quorate.site.read.files import Files
from quorate.site.read.source import Source
from quorate.site.site import Site

KINDS = {CIB: "cib", COROSYNC: "corosync", DRBD: "drbd", DRBD_9: "drbd", "sbd": "sbd"}
KINDS |= {WRAPPER: "wrapper"}


def read_back(files: Mapping[str, str]) -> Site:
    """Parse a twin's `files`, given as text by name, and return the site that they describe."""
    sources = [Source(name, KINDS[name], text) for name, text in files.items()]
    return Site(Files("the twin", sources))
