"""The configuration of a cluster, and the inputs that its scheduler has saved."""

import bz2
import re
from collections.abc import Mapping
from functools import cached_property, lru_cache
from pathlib import Path

from quorate.site import outgoing, tools
from quorate.site.check.check import secrets_of
from quorate.site.forecast.what_if import Scheduler
from quorate.site.read.files import LARGEST, Files
from quorate.site.read.source import Source
from quorate.site.read.walk import DAMAGE
from quorate.site.site import Site, short

INPUT = re.compile(r"pe-(?:input|warn|error)-\d+(?=(?:\.bz2|\.xml)?$)")


class Inputs:
    """The cluster's files, and the inputs of its scheduler.

    Files are parsed when they are needed. `remote` helps if this machine has no scheduler.
    """

    def __init__(
        self, configuration: Files, saved: Mapping[str, Path], remote: Scheduler | None = None
    ) -> None:
        self._configuration, self._remote = configuration, remote
        self._saved: dict[str, dict[str, Path]] = {}
        for name, path in saved.items():
            self._saved.setdefault(INPUT.findall(name)[0], {})[name] = path
        self.problems: set[str] = set()
        self._site = lru_cache(maxsize=8)(self._read)
        self._secrets = lru_cache(maxsize=8)(secrets_of)

    @cached_property
    def present(self) -> Site | None:
        """The cluster's configuration at the time when the files were fetched, or None."""
        return Site(self._configuration) if self._configuration.sources else None

    def named(self, name: str, node: str) -> Site | None:
        """Return the scheduler's input `name`, such as pe-warn-3, that `node` saved as DC.

        Each node counts its own.
        """
        for file in self._saved.get(name, {}).items():
            site = self._site(*file)
            nodes = site.cib.nodes.items()
            if any(
                short(uname) == short(node) and known.id == site.cib.root.get("dc-uuid")
                for uname, known in nodes
            ):
                return site
        return None

    def _read(self, name: str, path: Path) -> Site:
        """Return the input of the scheduler in `path`, or an empty site if it is damaged."""
        try:
            with bz2.open(path) if name.endswith(".bz2") else path.open("rb") as stream:
                text = stream.read(LARGEST).decode(errors="replace")
        except DAMAGE:
            self.problems.add(f"{name}: cannot be read; copy it again")
            return Site(Files(name))
        return Site(Files(name, [Source(name, "cib", text)]))

    def schedule(self, cib: bytes) -> bytes:
        """Return the transition graph that the scheduler computes for `cib`; empty if it fails."""
        try:
            return tools.schedule(cib)[1]
        except tools.Failed as error:
            self.problems.add(self.hide(str(error)))
            return self._remote(cib) if self._remote else b""

    def hide(self, text: str, then: Site | None = None) -> str:
        """Return the logged `text` without the secrets of today's configuration or of `then`."""
        return outgoing.log(self.hide_known(text, then))

    def hide_known(self, text: str, then: Site | None = None) -> str:
        """Return Quorate's own text without the secrets of the configuration.

        What only looks like one stays, for example the name after `crm_resource -p`.
        """
        for site in filter(None, {self.present, then}):
            text = self._secrets(site).hide(text)
        return text
