"""The versions that a site runs, as far as its files show them."""

from quorate.programs.quorate_edit.drbd import release_in
from quorate.site.once import once
from quorate.site.site import Site
from quorate.survival.drbd_handler import version_in

Version = tuple[int, ...]
FEATURE_SETS = {(3, 20): (3, 0, 0), (3, 18): (2, 1, 7), (3, 1): (2, 0, 0)}
"""The first Pacemaker that writes a CIB with such a feature set."""


parse = version_in


def pacemaker(site: Site) -> Version:
    """Return the version of Pacemaker, or else the oldest that writes this CIB; () if unknown."""
    if version := parse(site.options["dc-version"].text):
        return version
    if site.cib.root.get("validate-with", "").startswith("pacemaker-4."):
        return (3, 0, 0)
    features = parse(site.cib.root.get("crm_feature_set", ""))
    return next((first for least, first in FEATURE_SETS.items() if features >= least), ())


def has_corosync_3(site: Site) -> bool:
    """Return whether `site` runs Corosync 3: only that has knet, and it comes with Pacemaker 3."""
    return site.corosync.totem["transport"].value == "knet" or pacemaker(site) >= (3,)


@once
def drbd(site: Site) -> Version:
    """Return the oldest version of DRBD's module that is loaded on a node; () if unknown."""
    tables = [running.outputs.get("drbd-version") for running in site.running.values()]
    loaded = [release_in(table.text) for table in tables if table]
    for source in site.files.states:
        loaded += [release_in(line[0]) for _, line in source.matches(r"version: \S+ \(api:.*")]
    # drbdadm repeats the first version in /proc/drbd, which may be 8.4.11 for DRBD 9.
    if not loaded:
        for source in site.files.states:
            loaded += [line[1] for _, line in source.matches(r"DRBD_KERNEL_VERSION=(\S+)")]
            # DRBD 8.4 prints only the code.
            codes = source.matches(r"DRBD_KERNEL_VERSION_CODE=0x([\da-fA-F]{6})\b")
            loaded += [".".join(map(str, bytes.fromhex(code[1]))) for _, code in codes]
    return min((version for version in map(parse, loaded) if version >= (8,)), default=())


def drbd_utils(site: Site, node: str = "") -> Version:
    """Return the version of drbd-utils on `node`, or else the oldest; () if unknown."""
    known = {
        name: parse(running.packages["drbd-utils"].text) for name, running in site.running.items()
    }
    return known.get(node) or min(filter(None, known.values()), default=())


@once
def roles(site: Site) -> tuple[str, str]:
    """Return the words of the site's Pacemaker for the promoted role, and for the other one.

    Without a version, the configuration's own words decide.
    """
    version = parse(site.options["dc-version"].text)
    old_words = site.cib.root.xpath("configuration//master|configuration//@*[.='Master']")
    schema = parse(site.cib.root.get("validate-with", "").partition("-")[2])
    is_old = () < schema < (3, 7) or (version < (2, 1) if version else bool(old_words))
    return ("Master", "Slave") if is_old else ("Promoted", "Unpromoted")
