"""Files that Quorate can read, and that their own program refuses on a node."""

from pathlib import PurePosixPath

from quorate.site.drbd import replication
from quorate.site.remedy import Code
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import rule
from quorate.site.site import Site

COMMANDS = {"drbdadm": "drbdadm sh-resources", "corosync": "corosync -t"}
MAIN_FILES = {"drbdadm": "drbd.conf", "corosync": "corosync.conf"}


@rule("error", about="refusal")
def encoding_refused(site: Site) -> Hits:
    """A file is in an encoding that its program refuses, as editors on Windows write it.

    drbdadm then promotes no replica, Corosync does not start again, and a script does not run.

    Convert the file that you install to UTF-8 without a byte-order mark: `dos2unix FILE`.
    """
    for place, text in site.files.encodings:
        node = site.owner_of(place.file)
        subject = Subject(node=node, part=PurePosixPath(place.file).name)
        yield Hit(place, f"{text}, on {node}" if node else text, subject)


@rule("error", about="refusal")
def node_refuses_file(site: Site) -> Hits:
    """A node's own drbdadm or Corosync refuses its files, or does not find a resource in them.

    What runs now goes on. But the node promotes no replica, or does not join after its next boot.

    On NODE, type `COMMAND` to see why, and correct the file. Corosync may tell it only in its log.
    """
    for node, running in site.running.items():
        replicas = _replicas_on(site, node)
        for place, line in running.lines("parsers", r"(drbdadm|corosync) [1-9]\d* ?(\S*)"):
            program = line[1]
            file = line[2] or MAIN_FILES[program]
            if program == "corosync" or replicas:
                yield Hit(
                    place,
                    f"{program} on {node} refuses {file}",
                    Subject(node=node, part=file),
                    names={"NODE": node, "COMMAND": Code(COMMANDS[program])},
                )
        for place, line in running.lines("parsers", r"resources(.*)"):
            for name in sorted(replicas - set(line[1].split())):
                yield Hit(
                    place,
                    f"drbdadm on {node} does not find {name} from drbd.conf",
                    Subject(name, node),
                    names={"NODE": node, "COMMAND": Code("drbdadm dump")},
                )


def _replicas_on(site: Site, node: str) -> set[str]:
    """Return the DRBD resources that Pacemaker's agent on `node` looks for in the usual files."""
    return {
        drbd.name
        for replica, drbd in site.managed
        if replica.params["drbdconf"].is_("", "/etc/drbd.conf")
        and node in replication.hosts_by_node(site, drbd)
        and not drbd.section["stacked-on-top-of"]
    }
