"""A fix rests on facts: the versions, the names and the design of the cluster."""

import re

import pytest
from quorate.site.fixes.catalogue import fix_for
from quorate.site.read.files import find
from quorate.site.rules.catalogue import RULES
from quorate.site.site import Site

from suites.checks.selftest.site.example import checked, edited


def fix_of(rule, folder):
    site = Site(find(folder))
    hits = RULES[rule].hits(site)
    assert hits, f"{rule} has no finding"
    return fix_for(site, RULES[rule], hits)


def new_values(fix):
    return {edit.name: edit.new for edit in fix.edits}


def all_edits(folder):
    findings = checked(folder, forecast=False).findings
    return [edit for finding in findings for edit in finding.fix.edits]


@pytest.mark.parametrize(("machine", "newest"), [("pc-i440fx-2.1", "pc"), ("pc-q35-2.1", "q35")])
def test_the_name_of_a_vm_does_not_choose_its_chipset(tmp_path, machine, newest):
    definition = edited(tmp_path, "mail.xml | <name>mail | <name>q35-mail") / "mail.xml"
    definition.write_text(
        re.sub(r"machine=\S[\w.-]+.", f"machine='{machine}'", definition.read_text())
    )
    assert [*new_values(fix_of("machine-type-removed", tmp_path)).values()] == [newest]
