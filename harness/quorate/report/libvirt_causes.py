"""Causes of a failed test that lie in libvirt: it starts or saves a VM behind Pacemaker's back."""

import re
import shlex

from quorate.incident.chain import Chain, configured
from quorate.record.finding import Finding
from quorate.report.recorded_evidence import RECORD

AUTOSTART = re.compile(r"Failed to autostart VM '([^']+)'")
SAVED = re.compile(r"Unable to restore from managed state \S*/([^/\s]+)\.save")


def started_by_libvirt(broken: Finding) -> Chain:
    """Return why libvirt tried to start a VM at a node's boot, if an error line shows that."""
    if not broken.is_of("I9.line"):
        return Chain()
    text = str(broken.facts["text"])
    if found := AUTOSTART.search(text):
        command = shlex.join(["virsh", "autostart", "--disable", found[1]])
        fix = f"On each node, type `{command}`. See `quorate rules guest-autostarts`."
        return configured(f"libvirt starts {found[1]} when its node boots (autostart)", RECORD, fix)
    if found := SAVED.search(text):
        fix = (
            "On each node, type `systemctl disable libvirt-guests`. "
            "See `quorate rules service-competes`."
        )
        return configured(f"{found[1]} was saved at the shutdown of its node", RECORD, fix)
    return Chain()
