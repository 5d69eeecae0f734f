"""Files that their own program refuses. No message quotes a value: a damaged line may hold any."""

from pathlib import PurePath

from quorate.site.corosync import syntax
from quorate.site.pacemaker import schema
from quorate.site.read import drbd_files
from quorate.site.read.drbd import Drbd
from quorate.site.rules.rule import Hits, rule
from quorate.site.site import Site


@rule("error", about="syntax")
def drbd_syntax_error(site: Site) -> Hits:
    """No version of drbdadm takes a file.

    Each call of drbdadm fails, so Pacemaker can neither start nor promote a replica.

    Fix this line or the one before it; `drbdadm dump` shows the error on a node.
    """
    for file in site.read.drbd_files:
        yield from drbd_files.strays(file)
    for together in _read_together(site):
        hosts = [*dict.fromkeys(host for one in together for host in one.hosts)]
        sections, common = [one.section for one in together], together[0].common
        refusals = (drbd_files.refusal(common, sections, host) for host in hosts[:3] or ["any"])
        if refusal := next(filter(None, refusals), None):
            yield refusal
    for file in () if site.drbd_copies else site.read.drbd_files:
        if file["common"] and (refusal := drbd_files.refusal(file["common"], [], "any")):
            yield refusal


def _read_together(site: Site) -> list[list[Drbd]]:
    """Return the resources of each folder. Outside drbd.d, two of one name are copies."""
    groups: dict[tuple[PurePath, int], list[Drbd]] = {}
    counts: dict[tuple[PurePath, str], set[object]] = {}
    for one in site.drbd_copies:
        path = PurePath(one.place.file)
        installed = path.parent if path.parent.name == "drbd.d" else path
        seen = counts.setdefault((path.parent, one.name), set())
        seen.add(installed if path.suffix == ".res" else one.place)
        groups.setdefault((path.parent, len(seen)), []).append(one)
    return [*groups.values()]


@rule("error", about="syntax")
def corosync_syntax_error(site: Site) -> Hits:
    """Corosync refuses a line of corosync.conf.

    A running Corosync keeps its old settings. After the next reboot, the node does not join.

    Fix the line as corosync.conf(5) says; `corosync -t` tests the file on a node.
    """
    for corosync in site.corosyncs:
        yield from syntax.wrong_values(corosync)
        yield from syntax.contradictions(corosync)
    for source in site.files.of("corosync"):
        yield from () if source.is_post else syntax.crowded_lines(source)


@rule("error")
def pacemaker_refuses_value(site: Site) -> Hits:
    """A constraint, an operation or a resource has a value, name or id that Pacemaker refuses.

    The command or the CIB is refused, and the cluster lacks that part.

    Write what the line names.
    """
    yield from schema.wrong_names(site)
    yield from schema.wrong_values(site)
