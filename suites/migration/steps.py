"""One guest's way out of the cluster and into it. The other data node stands for the old host."""

import shlex
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import timedelta

from lxml import etree
from quorate import Cluster, runs_on
from quorate.plan.plan import GuestPlan, NodePlan
from quorate.progress import reporter
from quorate.record.events import MigrationStep
from quorate.suites.migration import manual

COPYING = timedelta(minutes=10)
IMAGES = "/var/lib/libvirt/images"
MAKE_KEY = """ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519
printf 'StrictHostKeyChecking accept-new\nLogLevel ERROR\nCiphers aes128-ctr\n' > ~/.ssh/config
cat ~/.ssh/id_ed25519.pub"""
"""With the default cipher, an emulated node copies half as fast."""
WRITTEN = """if [ -b $SOURCE ]
then awk '{ print $7 }' /sys/class/block/$(basename $(realpath $SOURCE))/stat
else stat -c '%s %y' $SOURCE; fi"""
"""Differs after any write to the source. A checksum would lengthen the outage."""


class Migration:
    """Runs the steps of the manual for a guest. The fixture `migration` is one."""

    def __init__(self, cluster: Cluster, guest: GuestPlan) -> None:
        self.cluster, self.guest = cluster, guest
        self.node = cluster.host_of(guest)
        self.old_host = cluster.peer_of(self.node)
        self._shell = cluster.target.shell
        old = str(self.old_host.addresses["backplane"])
        self.variables = {
            "VM": guest.name,
            "OLD": old,
            "SOURCE": f"{IMAGES}/{guest}.img",
            "FORMAT": "raw",
            "TARGET": f"/dev/drbd{guest.minor}",
            "HERE": str(self.node.addresses["backplane"]),
            "PEER": old,
        }

    def prepare(self) -> None:
        """Do what the manual's "Prepare" asks for and the lab does not have yet."""
        script = manual.SCRIPT.read_bytes()
        self._shell.put(self.node, "/usr/local/sbin/quorate-disk", script, mode=0o755)
        key = shlex.quote(self.run(self.node, MAKE_KEY))
        self.run(self.old_host, f"printf '\\n%s' {key} >> ~/.ssh/authorized_keys")
        cib = self.run(self.node, "cibadmin --query --scope configuration")
        self._shell.put(self.node, f"/root/{self.guest}-cib.xml", _part_of(self.guest, cib))

    def command(self, script: str) -> str:
        """Return a command that runs a script with the variables, up to its first error."""
        variables = " ".join(f"{name}={shlex.quote(text)}" for name, text in self.variables.items())
        return f"{variables} bash -ec {shlex.quote(script)}"

    def run(self, node: NodePlan, script: str) -> str:
        """Run a script that must succeed, and return its output."""
        return self._shell.check(node, self.command(script), deadline=COPYING)

    def follow(self, *headings: str) -> None:
        """Run the commands of these sections of the manual."""
        for heading in headings:
            self._note(heading)
            with reporter.step(f"{self.guest}: {heading}"):
                command = self.command(manual.steps()[heading])
                done = self._shell.run(self.node, command, deadline=COPYING)
            assert done.ok, f"{heading}: {' '.join(done.stderr.split())[-400:]}"

    def erase_target(self) -> None:
        """Erase the DRBD device, so that only a migration can bring the guest's data back."""
        self.run(self.node, "blkdiscard --force --zeroout $TARGET")

    def hand_over(self) -> None:
        """Give the guest to Pacemaker, and wait until that runs it."""
        self.follow("Hand over to Pacemaker")
        self._note("in the cluster", outside=False)
        self.cluster.wait_until(runs_on(self.guest, self.node))

    @contextmanager
    def source_unchanged(self) -> Iterator[None]:
        """Check that the body writes nothing to the disk on the old host."""
        before = self.run(self.old_host, WRITTEN)
        yield
        assert self.run(self.old_host, WRITTEN) == before, "the source was written to"

    def _note(self, step: str, *, outside: bool = True) -> None:
        host = self.old_host.name if outside else None
        self.cluster.timeline.note(MigrationStep(guest=self.guest.name, step=step, old_host=host))


def _part_of(guest: GuestPlan, configuration: str) -> bytes:
    """Return the guest's resource and constraints, in the form that the manual shows."""
    whole, part = etree.fromstring(configuration), etree.Element("configuration")
    for section in ("resources", "constraints"):
        own = whole.xpath(f"{section}/*[@id=$vm or @rsc=$vm or @then=$vm]", vm=guest.name)
        etree.SubElement(part, section).extend(own)
    return etree.tostring(part)
