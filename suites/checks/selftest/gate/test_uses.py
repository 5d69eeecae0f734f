"""Each setting that a plan or a twin has, and the test whose fault uses it."""

import re
from pathlib import Path

import pytest
from quorate.compare.one_test import short_name
from quorate.gate.choice import deciding
from quorate.gate.concerns import NO_SETTING, Concern, Concerns, is_blind
from quorate.gate.gating import Gating
from quorate.gate.settings import AREAS, Setting, settings_of_plan
from quorate.gate.topics import FAULTS, INSIDE, NO_FAULT, QUICKER, SETTINGS, TOPICS, Use, use_of
from quorate.plan.load import load
from quorate.site.rules import options
from quorate.site.twin import agents, cleaning, corosync, dialects

pytest_plugins = ["pytester"]
USES = Path(__file__).with_name("uses.txt")
SECTIONS = {"interface": "totem.interface", "device": "quorum.device", "net": "quorum.device.net"}
OPERATIONS = {
    "vm": "start stop monitor migrate_to",
    "replica": "start stop promote demote notify monitor",
    "resource": "start stop monitor",
}
OF_OPERATIONS = "interval timeout start-delay on-fail interval-origin enabled role OCF_CHECK_LEVEL"


def known_settings():
    for one in settings_of_plan(load().model_dump(mode="json")):
        is_repeated = re.search(r"shop|bravo|arbiter", one.name)
        if not (re.match(NO_SETTING, one.name) or is_blind(one) or is_repeated):
            yield one
    yield from (Setting("drbd", "", name) for name in dialects.OF_9.section)
    for within, names in corosync.KEPT.items():
        section = SECTIONS.get(within, within)
        yield from (Setting("corosync", "", f"{section}.{name}") for name in names.split())
    for agent, names in agents.KEPT.items():
        yield from (Setting(AREAS.get(agent, "resource"), "", name) for name in names.split())
    for name in sorted(cleaning.KEPT - {*OF_OPERATIONS.split()}):
        yield Setting("vm" if name in options.META.split() else "property", "", name)
    for area, operations in OPERATIONS.items():
        for operation in operations.split():
            names = "timeout", "on-fail", "interval" if operation == "monitor" else "start-delay"
            yield from (Setting(area, "", f"{operation} {name}") for name in names)
    yield from (Setting("constraint", "", kind) for kind in ("location", "colocation", "order"))


def table():
    """Return the settings by the test that decides, on the reference cluster if that can run it."""
    tests = [*Gating([], "corosync.token_ms=2000", None).candidates()]
    found = {}
    for setting in known_settings():
        use = use_of(setting, [], [])
        title = "unknown" if use.why_not else "no part in a failover"
        for topic in use.topics.split()[:1]:
            own = [test for test in tests if topic in test.topics]
            best = deciding([t for t in own if t.can_run] or own, Concerns([Concern(topic)], []))
            title = short_name(next(iter(best)).function)
        name = f"{setting.area}:{setting.name.replace(' ', ':')}"
        if name.startswith("plan:guests.") and use == Use("failover stop"):
            name = "plan:guests.web.OTHERS"
        found[title] = [*dict.fromkeys([*found.get(title, []), name])]
    return found


@pytest.mark.programs
@pytest.mark.usefixtures("stand_in")
def test_each_setting_has_the_fault_that_uses_it_or_is_unknown():
    blocks = (block.partition("\n") for block in USES.read_text().split("\n\n"))
    assert table() == {title: names.split() for title, _, names in blocks}


def test_each_fault_has_a_setting():
    used = {topic for use in SETTINGS.values() for topic in use.topics.split()}
    assert {*FAULTS, INSIDE} - {"stop.move"} <= used <= {*TOPICS, *FAULTS}


@pytest.mark.parametrize(
    ("setting", "was", "now", "use"),
    [
        ("vm:stop timeout", ["180s"], ["5min"], Use("stop")),
        ("vm:stop timeout", ["180s"], ["1min"], QUICKER),
        ("vm:stop timeout", ["180s"], [], QUICKER),
        ("vm:monitor timeout", ["30s"], ["60s"], Use("monitors.crash")),
        ("vm:monitor timeout", ["30s"], ["5s"], Use("monitors.busy")),
        ("resource:monitor interval", ["30s"], ["10s"], Use("failover")),
        ("resource:monitor interval", ["30s"], ["1h"], NO_FAULT),
        ("property:cluster-recheck-interval", [], ["5min"], Use()),
        ("property:cluster-recheck-interval", [], ["0"], NO_FAULT),
        ("property:of-next-year", [], ["1"], NO_FAULT),
    ],
)
def test_the_trend_of_a_value_can_decide_its_use(setting, was, now, use):
    area, name = setting.split(":")
    assert use_of(Setting(area, "", name), was, now) == use
