"""What a finding is about, and whether it is new, does not depend on its words."""

from dataclasses import replace

import pytest
from quorate.site.check import compare
from quorate.site.check.check import clusters
from quorate.site.coverage.pasted_text import is_excused
from quorate.site.read.source import Place, Remark
from quorate.site.rules.catalogue import RULES
from quorate.site.rules.rule import Rule
from quorate.site.site import Site

from suites.checks.selftest.site.example import edited

STATUS = "status | | Stack: corosync\\nCurrent DC: east - partition with quorum\\n"
UNSAFE = "mail.xml | none | unsafe"


def site_with(folder, *edits):
    return Site(*clusters([edited(folder, *edits)]))


def new_rules(folder, old, new):
    sides = (*clusters([edited(folder / "b", *new)]), *clusters([edited(folder / "a", *old)]))
    return [finding.rule.name for finding in compare.compare(*sides, forecast=False).new.findings]


def test_a_finding_in_other_words_is_not_new(tmp_path, monkeypatch):
    hits = Rule.hits
    monkeypatch.setattr(
        Rule, "hits", lambda rule, site: [replace(h, text=str(id(site))) for h in hits(rule, site)]
    )
    assert new_rules(tmp_path, [UNSAFE], [UNSAFE]) == []


def test_a_finding_of_another_state_is_new(tmp_path):
    old, new = (f"drbd.res | protocol C; | protocol {name};" for name in "BA")
    assert "replication-asynchronous" in new_rules(tmp_path, [old], [new])


@pytest.mark.parametrize(
    ("line", "subject", "state"),
    [
        ("mail (ocf::heartbeat:VirtualDomain): Stopped", ("mail", ""), "stopped mail"),
        ("OFFLINE: [ west ]", ("", "west"), "offline west"),
        ("reboot of west failed: delegate=east", ("", "west"), "not-fenced west"),
        ("Resource management is DISABLED", ("", ""), "maintenance"),
    ],
)
def test_a_status_names_its_own_subject_and_no_word_of_ours(tmp_path, line, subject, state):
    namesakes = [f"crm.txt | | primitive {word} Dummy" for word in ("offline", "fenced", "cluster")]
    [hit] = RULES["status-shows-trouble"].hits(site_with(tmp_path, STATUS + line, *namesakes))
    assert (hit.subject[:2], hit.state) == (subject, state)


def test_a_misspelt_id_is_about_the_resource_that_is_meant(tmp_path):
    script = "change.sh | | #!/bin/sh\\npcs resource meta maill priority=5"
    [hit] = RULES["not-understood"].hits(
        site_with(tmp_path, script, "crm.txt | | primitive needs Dummy")
    )
    assert (hit.subject.resource, hit.meant) == ("mail", "mail")


def test_only_its_kind_excuses_a_line_whose_value_needs_a_run(tmp_path):
    site = site_with(tmp_path, "change.sh | | #!/bin/sh\\npcs resource meta mail priority=$(date)")
    [remark] = site.unread
    assert is_excused(site, remark)
    assert not is_excused(site, Remark(Place(remark.place.file), remark.text))
