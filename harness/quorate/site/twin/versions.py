"""The kernel and the versions of the stack that `quorate collect` saw on the nodes."""

from quorate.site.read.running import Running
from quorate.site.site import Site
from quorate.site.topology.topology import data_nodes
from quorate.site.twin.notes import Notes

PACKAGE = r"([a-z0-9][a-z0-9+.-]+) (\d[\w.+:~-]*)$"
DEBIAN_KERNEL = r"running (\d[\w.+-]*-amd64)$"


def collected_packages(site: Site) -> dict[str, dict[str, str]]:
    """Return the packages of each data node that was asked. A kernel's name has its version."""
    asked = (node for node in data_nodes(site) if node in site.running)
    return {node: packages for node in asked if (packages := _packages_of_node(site.running[node]))}


def _packages_of_node(node: Running) -> dict[str, str]:
    """Return the version of each package of `node`. That of its running kernel is `*`."""
    kernels = {f"linux-image-{line[1]}": "*" for _, line in node.lines("kernels", DEBIAN_KERNEL)}
    return kernels | {line[1]: line[2] for _, line in node.lines("packages", PACKAGE)}


def versions_of(site: Site, notes: Notes) -> dict[str, str]:
    """Return the package versions for the twin: those of the site's first data node.

    All nodes of a lab have one image.
    """
    first, *others = collected_packages(site).items() or [("", {})]
    node, versions = first
    kernels = [name for name in versions if name.startswith("linux-image-")]
    if not kernels:
        yours = []
        for running in site.running.values():
            yours += [
                f"yours is {line[1]}" for _, line in running.lines("kernels", r"running (\S+)")
            ]
        notes.replaced.add("The nodes run Debian's newest cloud kernel", *yours)
    if versions:
        listed = (f"{name} {version}".removesuffix(" *") for name, version in versions.items())
        notes.own.add(
            "These versions are installed if Debian has them; a run names each that differs",
            *listed,
        )
    for other, packages in others:
        for name in (name for name in packages if packages[name] != versions.get(name)):
            differs = f"{name} {packages[name]}".removesuffix(" *")
            notes.left_out.add(
                f"All nodes get the versions of {node}, so these are not tested",
                f"{differs} on {other}",
            )
    return versions
