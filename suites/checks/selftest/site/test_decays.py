"""Each decay of a running cluster gives its alert, and is in the forecast: see decays.txt."""

import re

import pytest
from quorate.report import site_check
from quorate.risks.risk import Risk
from quorate.site.check import check
from quorate.site.collect.collect import as_files
from quorate.site.forecast.simulation import present
from quorate.site.monitor import monitor
from quorate.site.monitor.monitor import Status
from quorate.site.rules.catalogue import RULES
from quorate.site.site import Site

from suites.checks.selftest.site.collected import DECAYS, visits
from suites.checks.selftest.site.example import OF_THE_OLD_LAB

pytestmark = pytest.mark.programs


def report(health):
    """Return the text of the check, and the remedy that an alert has for each place."""
    health.checked.forecast_from(present(health.checked.site))
    remedies = [spot.instead for finding in health.checked.findings for spot in finding.remarks]
    return " ".join(" ".join([*site_check.text(health.checked), *remedies]).split())


def test_the_lab_gives_no_alert_and_only_its_known_notes():
    health = monitor.judged(visits())
    rules = {finding.rule.name for finding in health.checked.findings}
    assert (health.alerts, rules) == ([], OF_THE_OLD_LAB)
    assert "When it boots again" not in report(health)


@pytest.mark.parametrize(("title", "lines"), DECAYS, ids=[title.split()[1] for title, _ in DECAYS])
def test_decay(title, lines, monkeypatch):
    status, rule, *subject = title.split()
    named = {rule, "service-stays-down", *re.findall(r"\[([\w-]+)]", lines)}
    monkeypatch.setattr(
        check, "rules_for", lambda site: [r.on(site) for r in RULES.values() if r.name in named]
    )
    lines = [line.strip() for line in lines.splitlines()]
    read = visits(*(line for line in lines if line[0] not in ">!"))
    if status == "OK":
        assert RULES[rule].remarks(Site(as_files(read, "lab"))) == ()
        return
    health = monitor.judged(read)
    if status == "NOTE":
        assert health.alerts == []
    else:
        alerts = (a for a in health.alerts if (a.status, a.rule) == (Status[status], rule))
        entry = Risk(rule=rule, subject=subject[0], reason="")
        assert any(entry.is_about(rule, alert.subject) for alert in alerts)
    text = report(health)
    assert [line for line in lines if line[0] == ">" and line[2:] not in text] == [], text
    assert [line for line in lines if line[0] == "!" and line[2:] in text] == []
