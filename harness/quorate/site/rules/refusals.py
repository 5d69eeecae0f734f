"""Files that their own program refuses. No message quotes a value: a damaged line may hold any."""

from pathlib import PurePath

from quorate.site.corosync import syntax
from quorate.site.pacemaker import schema
from quorate.site.read import drbd_files
from quorate.site.read.drbd import Drbd
from quorate.site.read.sections import Directive
from quorate.site.rules.hit import Hits
from quorate.site.rules.remarks import hits_of_remarks
from quorate.site.rules.rule import rule
from quorate.site.site import Site


@rule("error", about="syntax")
def drbd_syntax_error(site: Site) -> Hits:
    """A file of DRBD has a syntax error, for every version of drbdadm.

    Each call of drbdadm fails, so Pacemaker can neither start nor promote a replica.

    Fix this line or the one before it; `drbdadm dump` shows the error on a node.
    """
    for file in site.read.drbd_files:
        yield from hits_of_remarks(site, drbd_files.invalid_entries(file))
        if file["common"] and not site.drbd_copies:
            yield from _first_refusal(site, file["common"], [])
    for resources in _read_together(site):
        yield from _first_refusal(site, resources[0].common, resources)


def _first_refusal(site: Site, common: Directive, resources: list[Drbd]) -> Hits:
    """Yield why drbdadm refuses `resources` with `common`, on the first host where it does."""
    hosts = list(dict.fromkeys(host for drbd in resources for host in drbd.hosts))
    sections = [drbd.section for drbd in resources]
    for host in hosts[:3] or ["any"]:
        if refusal := drbd_files.refusal(common, sections, host):
            yield from hits_of_remarks(site, [refusal])
            return


def _read_together(site: Site) -> list[list[Drbd]]:
    """Return the resources of each folder. Outside drbd.d, two of one name are copies."""
    groups: dict[tuple[PurePath, int], list[Drbd]] = {}
    origins_by_name: dict[tuple[PurePath, str], set[object]] = {}
    for drbd in site.drbd_copies:
        path = PurePath(drbd.place.file)
        installed = path.parent if path.parent.name == "drbd.d" else path
        origins = origins_by_name.setdefault((path.parent, drbd.name), set())
        origins.add(installed if path.suffix == ".res" else drbd.place)
        groups.setdefault((path.parent, len(origins)), []).append(drbd)
    return list(groups.values())


@rule("error", about="syntax")
def corosync_syntax_error(site: Site) -> Hits:
    """Corosync refuses a line of corosync.conf.

    A running Corosync keeps its old settings. After the next reboot, the node does not join.

    Fix the line as corosync.conf(5) says; `corosync -t` tests the file on a node.
    """
    for corosync in site.corosyncs:
        yield from hits_of_remarks(site, syntax.wrong_values(corosync))
        yield from hits_of_remarks(site, syntax.contradictions(corosync))
    for source in site.files.of("corosync"):
        if not source.is_post:
            yield from hits_of_remarks(site, syntax.crowded_lines(source))


@rule("error")
def pacemaker_refuses_value(site: Site) -> Hits:
    """A constraint, an operation or a resource has a value, name or id that Pacemaker refuses.

    The command or the CIB is refused, and the cluster lacks that part.

    Write what the line names.
    """
    yield from hits_of_remarks(site, schema.wrong_names(site))
    yield from hits_of_remarks(site, schema.wrong_values(site))
