"""What became of each file that `quorate explain` was given."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from textwrap import shorten

from quorate.incident.read.hosts import common_folder
from quorate.incident.read.log import Log
from quorate.incident.read.unpack import OtherFile, Unpacked
from quorate.site.read.source import Place, Remark
from quorate.text import named

MOST_OTHERS = 10
"""If more files are no logs, as in a report, their first lines are not shown."""
LOST_SHARE = 0.05
"""If so much of a log was not understood, the rest proves no quiet."""
SAVE_AS = "save it with `LC_ALL=C journalctl -o short-iso-precise`"


@dataclass(frozen=True)
class Account:
    """The files that were read, and those that were not. Its texts have no secrets."""

    folder: str
    """What the names of all files begin with. It ends with a slash, or is empty."""
    lines: dict[str, int]
    """How many lines each log gave."""
    lost: dict[str, tuple[int, Remark]]
    """How many lines of a log were not understood, and the first one."""
    settings: int
    """Files of the configuration, and inputs of the scheduler."""
    others: list[OtherFile]
    """Those that seem to be logs come first."""
    unread: list[str]

    @property
    def is_whole(self) -> bool:
        """Whether every file that seems to be a log was read, with few lines lost."""
        is_lost = (count > LOST_SHARE * self.lines[name] for name, (count, _) in self.lost.items())
        return not (self.unread or any(file.is_log for file in self.others) or any(is_lost))

    def short(self, place: Place) -> Place:
        """Return `place` without the folder that all files share."""
        return place._replace(file=place.file.removeprefix(self.folder))


def account_for_files(files: Unpacked, logs: Sequence[Log], hide: Callable[[str], str]) -> Account:
    """Return what became of each of `files`, after `logs` have been scanned."""
    settings = {*files.inputs, *(source.name for source in files.configuration.sources)}
    unused = [OtherFile(name) for names in files.configuration.skipped.values() for name in names]
    others = []
    for other in sorted([*files.others, *unused], key=lambda file: not file.is_log):
        is_quoted = other.is_log or len(files.others) <= MOST_OTHERS
        others.append(other._replace(first_line=hide(other.first_line) if is_quoted else ""))
    names = [*settings, *(file.name for file in others), *(log.name for log in logs)]
    folder = common_folder(names)
    lost = {
        log.name: (log.lost, Remark(place, hide(log.text(place.line))))
        for log in logs
        if (place := log.first_lost)
    }
    lines = {log.name: log.read for log in sorted(logs, key=lambda log: log.name)}
    return Account(folder, lines, lost, len(settings), others, files.unread)


def why_no_log(paths: Sequence[Path], files: Account) -> str:
    """Return the refusal of files without a log, with the way out."""
    wanted = "name a journal, pacemaker.log, a crm_report, or what `collect --since` fetched"
    first = next(iter(files.others), None)
    begins = first and f'"{shorten(first.first_line, 120, placeholder=" ...")}"'
    if first and first.is_log:
        return f"{first.name}: no log in a known form, for example {begins}; {SAVE_AS}"
    if files.unread:
        return files.unread[0]
    where = named([*map(str, paths)])
    if files.settings or any(file.is_configuration for file in files.others):
        return f"{where}: no log, but a configuration; type `quorate check`, or {wanted}"
    if first and first.first_line:
        return f"{where}: no log; {Path(first.name).name} begins with {begins}; {wanted}"
    return f"{where}: no log; {wanted}"
