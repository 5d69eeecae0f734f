"""Causes of a failed test that lie in how libvirt has started, saved or ended a VM."""

import re
import shlex

from quorate.incident.advice import advice_of_rule
from quorate.incident.chain import Chain, configured, logged
from quorate.incident.evidence import Evidence
from quorate.incident.trial.drbd_causes import first_lines
from quorate.incident.trial.recorded_evidence import RECORD
from quorate.record.finding import Finding
from quorate.record.timeline import Record

AUTOSTART = re.compile(r"Failed to autostart VM '([^']+)'")
SAVED = re.compile(r"Unable to restore from managed state \S*/([^/\s]+)\.save")


def started_by_libvirt(broken: Finding) -> Chain:
    """Return why libvirt tried to start a VM at a node's boot, if an error line shows that."""
    if not broken.is_of("I9.line"):
        return Chain()
    text = str(broken.facts.get("text"))
    if match := AUTOSTART.search(text):
        command = shlex.join(["virsh", "autostart", "--disable", match[1]])
        fix = advice_of_rule("guest-autostarts", f"On each node, type `{command}`.")
        return configured(f"libvirt starts {match[1]} when its node boots (autostart)", RECORD, fix)
    if match := SAVED.search(text):
        remedy = "On each node, type `systemctl disable libvirt-guests`."
        fix = advice_of_rule("service-competes", remedy)
        return configured(f"{match[1]} was saved at the shutdown of its node", RECORD, fix)
    return Chain()


def destroyed_by_agent(record: Record, evidence: Evidence, guest: str) -> Chain:
    """Return a chain if VirtualDomain switched `guest` off after asking it to shut down."""
    domain = re.escape(record.topology.guests[guest].domain)
    asked, forced = (
        first_lines(record, evidence, rf"Issuing {how} request for domain {domain}\.?$", "")
        for how in ("graceful shutdown", r"forced shutdown \(destroy\)")
    )
    if not (asked and forced):
        return Chain()
    waited_s = forced[0].at_s - asked[0].at_s
    text = f"the agent destroyed {guest} {waited_s:.1f} s after it had asked for its shutdown"
    fix = f"Raise the timeout of `op stop`, and check that {guest} reacts to `virsh shutdown`."
    return logged(text, forced[0], fix)
