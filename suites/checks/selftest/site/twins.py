"""Twins for self-tests, and Pacemaker's own tools on their files."""

import os
import subprocess
from string import Template

from quorate.plan.load import load
from quorate.site.check.check import clusters
from quorate.site.twin import folder, make

from suites.checks.selftest.site.example import edited


def twin_of(path, *edits, crm=""):
    """Return what was made of the edited example, or of a text for crmsh, and its plan."""
    site = path / "site"
    if crm:
        site.mkdir()
        (site / "crm.txt").write_text(crm)
    made = make.make(*clusters([site if crm else edited(site, *edits)]))
    folder.write(made, path / "twin")
    return made, load(path / "twin")


def reported(plan):
    """Return what each report of the twin shows."""
    return "\n".join((*plan.twin.replaced, *plan.twin.left_out))


def succeeds(fault, step, plan, cib):
    """Run a command of a fault on a CIB in a file."""
    command = Template(getattr(fault, step)).safe_substitute(fault.words(plan))
    env = {"CIB_file": str(cib), "PATH": f"{os.defpath}:/usr/sbin"}
    return subprocess.run(["sh", "-c", command], env=env, check=False).returncode == 0
