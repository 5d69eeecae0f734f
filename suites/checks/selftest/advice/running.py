"""An edited copy of examples/cluster that runs: crm_simulate carries out each transition."""

import copy
import os
import re
import subprocess
import sys
from functools import cache
from pathlib import Path

from lxml import etree
from quorate.site.pacemaker import node_attributes
from quorate.site.pacemaker.scheduler_input import add_node
from quorate.site.read.files import find
from quorate.site.rules.catalogue import rules_for
from quorate.site.site import Site
from quorate.survival.cib_edits import add_set, set_value

from suites.checks.selftest.site.example import edited

HEAD = {"validate-with": "none", "crm_feature_set": "3.10.0", "have-quorum": "1"}
HEAD |= dict.fromkeys(("admin_epoch", "epoch", "num_updates"), "1")
VIRTUAL_DOMAIN = Path("/usr/lib/ocf/resource.d/heartbeat/VirtualDomain")
ACTION = re.compile(
    r"Resource action: +([\w-]+)\S* +(start|stop|promote|demote|migrate_to) on (\w+)"
)
TRANSITIONS = {}
"""The actions and the next CIB, by CIB. Many clusters differ only in other files."""


@cache
def utilization_of_a_vm():
    """What the installed agent sets by default."""
    names = re.findall(r'autoset_utilization_(\w+)_default="true"', VIRTUAL_DOMAIN.read_text())
    return {name: "2" if name == "cpu" else "4096" for name in names}


class Running:
    """Commands see it as their cluster. Agents report only when they are waited for."""

    def __init__(self, folder, edits):
        self.home, self.files, self.edits = folder, folder / "cluster", [*edits]
        self.cib = self.files / "cib.xml"
        self.active, self.actions = set(), []
        self.site = site = Site(find(edited(self.files, *edits)))
        (self.files / "crm.txt").unlink()
        root = site.cib.root
        root.attrib.update(HEAD)
        etree.SubElement(root, "status")
        for node in site.nodes:
            add_node(site, root, node, {})
        self.cib.write_bytes(etree.tostring(root))
        self._schedule()
        self.wait_for_agents()
        self.actions.clear()
        self.at_first = self.site

    def new_findings(self, severity):
        rules = (rule for rule in rules_for(self.site) if rule.severity == severity)
        broken = (rule for rule in rules if rule.remarks(self.site))
        return {rule.name for rule in broken if not rule.remarks(self.at_first)}

    @property
    def stopped(self):
        """What was stopped or demoted, but for fence devices and the watchers of networks."""
        site = self.site
        services = {resource.id for resource in site.resources if not resource.is_fence_device}
        services -= {watcher.id for watcher in node_attributes.watchers(site).values()}
        return {name for name, action, _ in self.actions if action in ("stop", "demote")} & services

    def type(self, command):
        """Only a command gets a schema: loading it is most of the scheduler's time."""
        self._set_schema("pacemaker-3.7")
        self._run(command)
        self._set_schema("none")
        self._schedule()
        self.site = Site(find(self.files))

    def edit(self, edit):
        """Edit a file. That of crm.txt replaces the configuration, and so undoes commands."""
        self.edits.append(edit)
        folder, name = edited(self.home / "edited", *self.edits), edit.split()[0]
        if name == "crm.txt":
            root = etree.parse(self.cib).getroot()
            root[0] = Site(find(folder)).cib.root[0]
            self.cib.write_bytes(etree.tostring(root))
            self._schedule()
        else:
            (folder / name).replace(self.files / name)
        self.site = Site(find(self.files))

    def wait_for_agents(self):
        for _ in range(4):
            root = etree.parse(self.cib).getroot()
            before = etree.tostring(root)
            for name, node in sorted(self.active):
                _report(self.site, root, name, node)
            if etree.tostring(root) == before:
                self.site = Site(find(self.files))
                return
            self.cib.write_bytes(etree.tostring(root))
            self._schedule()
        raise AssertionError("the cluster does not settle")

    def _set_schema(self, name):
        self.cib.write_text(re.sub('(?<=validate-with=")[^"]*', name, self.cib.read_text()))

    def _schedule(self):
        """What needs a promoted replica may start only in a second transition."""
        if any(action == "promote" for _, action, _ in self._transition()):
            self._transition()

    def _transition(self):
        cib = self.cib.read_bytes()
        if cib not in TRANSITIONS:
            TRANSITIONS[cib] = self._simulated(etree.fromstring(cib))
        actions, cib = TRANSITIONS[cib]
        self.cib.write_bytes(cib)
        self.actions += actions
        for name, action, node in actions:
            (self.active.discard if action == "stop" else self.active.add)((name, node))
        return actions

    def _simulated(self, root):
        """Pacemaker 3 converts a `master` only with a schema, so the scheduler gets a clone."""
        written = copy.deepcopy(root[0])
        for master in root.findall(".//master"):
            master.tag = "clone"
            add_set(master, "meta_attributes", {"promotable": "true"})
        self.cib.write_bytes(etree.tostring(root))
        report = self._run("crm_simulate --simulate --xml-file cib.xml --save-output cib.xml")
        after = etree.parse(self.cib).getroot()
        if written.find(".//master") is not None:
            after[0] = written
        return ACTION.findall(report), etree.tostring(after)

    def _run(self, command):
        env = {"CIB_file": self.cib, "HOME": self.home, "CIB_shadow_dir": self.home}
        env["PATH"] = f"{os.defpath}:/usr/sbin:{Path(sys.executable).parent}"
        done = subprocess.run(
            ["sh", "-c", re.sub(r"\bpcs(?= )", "pcs -f cib.xml", command)],
            cwd=self.files,
            env=env,
            input="",
            capture_output=True,
            text=True,
            check=False,
        )
        assert done.returncode == 0, f"{command}: {done.stderr}{done.stdout[-500:]}"
        return done.stdout


def _report(site, root, name, node):
    """Set the attributes that the agent of a running resource sets."""
    healthy, watchers = node_attributes.when_healthy(site), node_attributes.watchers(site)
    attributes = {f"master-{name}", *(key for key in watchers if watchers[key].id == name)}
    for attribute in attributes & healthy.keys():
        state = root.find(f"status/node_state[@uname='{node}']/transient_attributes")
        set_value(state, "instance_attributes", attribute, healthy[attribute])
    for guest in root.iterfind(f".//primitive[@id='{name}'][@type='VirtualDomain']"):
        for attribute, amount in utilization_of_a_vm().items():
            set_value(guest, "utilization", attribute, amount)
