"""What a test author imports from `quorate`."""

import re
import subprocess
import sys
from operator import attrgetter

import pytest
import quorate
from quorate.fixtures.installation import BareMachines, Installation
from quorate.fixtures.migration.steps import Migration
from quorate.judge.limits import load
from quorate.paths import CHECKOUT
from quorate.record.events import OutageObjective
from quorate.record.timeline import Timeline

from suites.checks.public_names import FILES, internal, names
from suites.checks.selftest.answers import answer


def test_each_public_name_is_there():
    for name in quorate.__all__:
        found = getattr(quorate, name)
        assert getattr(found, "__origin__", found).__name__ == name


def test_another_name_is_not():
    with pytest.raises(AttributeError, match="has no attribute 'Lab'"):
        _ = quorate.Lab


def test_they_need_no_libvirt():
    """Tests are written on a laptop, too."""
    code = "import sys; sys.modules['libvirt'] = None; from quorate import *"
    subprocess.run([sys.executable, "-c", code], check=True, cwd=CHECKOUT)


def test_lint_refuses_what_is_not_public():
    inner = "from quorate.waiting import wait_for; from quorate import lab_time; import quorate.lab"
    assert len(internal(f"{inner}; q.paths; cluster.target.shell; cluster._seen")) == 6
    assert not internal("from quorate import fenced; import quorate.suites.monitors; cluster.run")


def test_each_attribute_that_a_suite_asks_of_a_fixture_is_there(lab, plan):
    """Most suites run only at night, so a slip would show late."""
    answer(lab)
    cluster, guest = quorate.Cluster(lab, Timeline()), plan.guests["web"]
    probe = quorate.GuestClient(guest, Timeline(), patience=lab.timings.patience)
    fixtures = {
        "cluster": cluster,
        "guest": guest,
        "probe": probe,
        "bystander": probe,
        "objectives": load(),
        "as_installed": Installation(lab, Timeline()),
        "bare_machines": BareMachines(lab, Timeline()),
        "migration": Migration(cluster, guest),
    }
    used = {name for file in FILES for _, name in names(file.read_bytes())}
    chains = [name.split(".", 1) for name in used if re.fullmatch(r"\w+\.[\w.]+", name)]
    assert fixtures.keys() <= {first for first, _ in chains}
    for first, rest in chains:
        if first in fixtures:
            attrgetter(rest)(fixtures[first])


def test_limits_can_hold_from_now(lab, plan):
    timeline, limits = Timeline(), load().power_cut.hit
    probe = quorate.GuestClient(plan.guests["web"], timeline, patience=lab.timings.patience)
    probe.require(limits)
    probe.require(limits, from_now=True)
    assert [one.from_now for one in timeline.of(OutageObjective)] == [False, False, True, True]


def test_each_name_of_the_manual_works_as_it_is_written(lab, plan):
    answer(lab)
    cluster = quorate.Cluster(lab, Timeline())
    probe = quorate.GuestClient(plan.guests["web"], Timeline(), patience=lab.timings.patience)
    known = {"q": quorate, "cluster": cluster, "probe": probe, "objectives": load()}
    known |= {"as_installed": Installation(lab, Timeline())}
    page = (CHECKOUT / "docs/own-suite.md").read_text()
    chains = re.findall(rf"(?<![\w./#-])({'|'.join(known)})\.(?!md|yml)(\w+(?:\.\w+)*)", page)
    assert {("q", "lab_time.machine_s"), ("cluster", "topology.guests")} <= {*chains}
    for first, rest in chains:
        attrgetter(rest)(known[first])
    assert re.findall(r"`@?(?:lab_time|quorate)\.\w+", page) == []
    assert [name for name in quorate.__all__ if f"`{name}`" in page] == []


def test_the_clock_of_the_lab_needs_no_import_of_its_own():
    code = "import quorate as q; assert q.lab_time.machine_s(5) == 5; from quorate import lab_time"
    subprocess.run([sys.executable, "-c", code], check=True, cwd=CHECKOUT)
