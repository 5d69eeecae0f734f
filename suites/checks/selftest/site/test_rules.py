"""Each rule names the line of its mistake, and is silent without it."""

import re
from dataclasses import replace
from pathlib import Path

import pytest
from quorate.report.site_check import measured
from quorate.site import tools
from quorate.site.check.subjects import subject
from quorate.site.fixes.catalogue import fix_for
from quorate.site.read.files import find
from quorate.site.rules.catalogue import RULES
from quorate.site.site import Site

from suites.checks.selftest.site.collected import DECAYS
from suites.checks.selftest.site.example import EXAMPLE, crm_statements, edited, found

FILES = sorted(Path(__file__).parent.glob("mistakes*.txt"), key=lambda file: file.stem)
TABLE = "".join(file.read_text() for file in FILES)
MISTAKES = re.findall(r"^([\w-]+) (\S+)\n((?: .*\n)+)", TABLE, re.MULTILINE)
STATEMENTS = crm_statements(one[2].splitlines()[:end] for one in MISTAKES for end in (None, -1))


@pytest.fixture(autouse=True)
def _parsed_at_once():
    tools.crmsh(STATEMENTS)


def places(name, folder, edits):
    remarks = RULES[name].remarks(Site(find(edited(folder, *edits))))
    return [str(remark.place).removeprefix(f"{folder}/") for remark in remarks]


def meaning(site, rule, hit):
    """Return what code makes of a hit. Its sentence must not matter."""
    return subject(site, hit), fix_for(site, rule, [hit])


@pytest.mark.parametrize(("name", "place", "edits"), MISTAKES, ids=[one[0] for one in MISTAKES])
def test_rule(tmp_path, name, place, edits):
    site, rule = Site(find(edited(tmp_path / "with", *edits.splitlines()))), RULES[name]
    hits = rule.hits(site)
    assert place in [str(hit.place).removeprefix(f"{tmp_path}/with/") for hit in hits]
    for hit in hits:
        assert meaning(site, rule, replace(hit, text="west: q35, in any role")) == meaning(
            site, rule, hit
        )
    harms = {(subject(site, hit), hit.subject.part, hit.state) for hit in hits}
    assert len(harms) >= len({hit.text for hit in hits}), "one acceptance would cover two findings"
    assert places(name, tmp_path / "without", edits.splitlines()[:-1]) == []


def test_each_rule_has_a_mistake_and_its_page_of_the_manual():
    decays = {title.split()[1] for title, _ in DECAYS} - {"not-read"}
    assert {name for name, _, _ in MISTAKES} | decays == RULES.keys()
    assert all(len(measured(rule)) == bool(rule.manual) for rule in RULES.values())


def test_each_remedy_closes_its_quotes_and_names_no_file_of_the_checkout():
    for rule in RULES.values():
        assert rule.instead.count("`") % 2 == 0
        assert "fixtures/" not in rule.instead


def test_the_example_has_no_finding():
    assert found(EXAMPLE) == set()
