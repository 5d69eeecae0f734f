"""`quorate check NEW --against OLD`, with Pacemaker's real scheduler."""

import json
import re
import tarfile
from pathlib import Path

import pytest
from lxml import html
from quorate.errors import Exit
from quorate.paths import CHECKOUT
from quorate.report.forecast_words import actions
from quorate.site.check.check import clusters
from quorate.site.forecast import transition
from quorate.site.forecast.simulation import present
from quorate.site.site import Site

from suites.checks.selftest.manual import assert_is_excerpt, sample
from suites.checks.selftest.site.example import EXAMPLE, THIRD, edited

NOTHING = ["Nothing stops, restarts or moves"]
ADDRESS = "crm.txt | | primitive ip IPaddr2 params ip=192.0.2.9\\ncolocation with inf: ip mail"
FIRST = "crm.txt | | order first Mandatory: ip mail"
MAINTENANCE = "crm.txt | stonith-enabled=true | stonith-enabled=true maintenance-mode=true"
WEB = "crm.txt | | primitive web Dummy meta allow-migrate=true\\nlocation at web inf: east"
ON_THIRD = "crm.txt | | primitive web Dummy\\nlocation at web inf: third\\nlocation or web 5: west"
UNSAFE = "mail.xml | none | unsafe"
CHANGES = {
    "none": ((), (), NOTHING),
    "a timeout": ((), ["crm.txt | 3min | 4min"], NOTHING),
    "stickiness wins": ((), ["crm.txt | 50: east | 50: west"], NOTHING),
    "a ban": (
        (),
        ["crm.txt | 50: east | -inf: east"],
        ["Stops on east, and starts on west: mail", "Promoted on west: disk"],
    ),
    "a parameter": ((), ["crm.txt | /guests/ | /vms/"], ["Restarts on east: mail"]),
    "of what it needs": (
        [ADDRESS, FIRST],
        [ADDRESS, FIRST, "crm.txt | 2.9 | 2.10"],
        ["Restarts on east: mail, ip"],
    ),
    "of its disk": (
        (),
        ["crm.txt | resource=mail | resource=post"],
        ["Restarts on east: mail", "Restarts on east and west: disk"],
    ),
    "one that the agent reloads": (
        (),
        ["crm.txt | resource=mail | resource=mail drbdconf=/etc/a"],
        ["Restarts on east: mail", "Reloads on east and west: disk"],
    ),
    "another agent": ([ADDRESS], [ADDRESS, "crm.txt | IPaddr2 | IPaddr"], ["Restarts on east: ip"]),
    "added": ((), [ADDRESS], ["Starts on east: ip"]),
    "removed": ([ADDRESS], (), ["Stops on east: ip"]),
    "in maintenance": ([ADDRESS], [MAINTENANCE, "crm.txt | /guests/ | /vms/"], NOTHING),
    "live": ([WEB], [WEB.replace("east", "west")], ["Migrates live from east to west: web"]),
    "masked": (
        ["crm.txt | plug=1 | plug=1 passwd=****"],
        ["crm.txt | plug=1 | plug=1 passwd=hunter2"],
        NOTHING,
    ),
}


def done(new_path, old_path):
    new, old = (Site(clusters([path])[0]) for path in (new_path, old_path))
    _, its_actions = transition.follow_change(new, old, present(old))
    return [*actions(its_actions)]


@pytest.mark.parametrize(("old", "new", "wanted"), CHANGES.values(), ids=CHANGES)
def test_what_the_scheduler_does(tmp_path, old, new, wanted):
    assert done(edited(tmp_path / "new", *new), edited(tmp_path / "old", *old)) == wanted


def test_a_removed_node_gives_up_its_resources(tmp_path):
    lines = done(edited(tmp_path / "new", ON_THIRD), edited(tmp_path / "old", *THIRD, ON_THIRD))
    assert any(re.match("Stops on third, and starts on west: .*web", line) for line in lines)


def test_a_change_starts_from_the_state_in_a_real_cib(tmp_path):
    with tarfile.open(Path(__file__).parents[1] / "captured" / "collected.tar.xz") as archive:
        cib = archive.extractfile("alpha/cib.xml").read().decode()
    old, new = tmp_path / "old.xml", tmp_path / "new.xml"
    old.write_text(cib)
    new.write_text(re.sub("(?s)<status>.*</status>", "", cib))
    assert done(new, old) == NOTHING
    new.write_text(cib.replace("/web.xml", "/www.xml"))
    assert done(new, old) == ["Restarts on alpha: web"]
    ban = """<constraints><rsc_location id="a" rsc="web"><rule id="b" score="-INFINITY">
<expression id="c" attribute="licence" operation="not_defined"/></rule></rsc_location>"""
    new.write_text(cib.replace("<constraints>", ban))
    assert "Stops on alpha: web" in done(new, old)


def test_the_rules_see_where_a_resource_runs_and_not_where_it_would_boot(tmp_path, quorate):
    unfenced = "crm.txt | list=west | list=north"
    old = edited(tmp_path / "old", unfenced)
    new = edited(tmp_path / "new", unfenced, "crm.txt | 50: east | 50: west")
    assert "mail, without west" not in quorate("check", new, "--against", old, "--no-forecast").out


def test_only_new_findings_decide(tmp_path, quorate):
    copy = ("b/drbd.res | | @drbd.res", "b/drbd.res | ko-count 3 | ko-count 4")
    old = edited(tmp_path / "old", UNSAFE, *copy)
    new = edited(tmp_path / "new", UNSAFE, *copy, "mail.xml | <devices> | \\n\\n<devices>")
    same = quorate("check", new, "--against", old, "--no-forecast")
    assert (same.code, "Still there: files-differ (error)" in same.out) == (Exit.OK, True)
    assert quorate("check", new, "--against", EXAMPLE, "--no-forecast").code == Exit.FAILED
    assert "Gone: files-differ" in quorate("check", EXAMPLE, "--against", old, "--no-forecast").out


def test_a_part_that_was_never_read_is_still_no_pass(tmp_path, quorate):
    both = edited(tmp_path, "drbd.res | | }")
    assert quorate("check", both, "--against", both, "--no-forecast").code == Exit.FAILED


def test_a_lone_file_is_checked_with_the_old_ones_and_worse_forecasts_are_told(tmp_path, quorate):
    new = edited(tmp_path / "new", "crm.txt | list=east | list=north") / "crm.txt"
    page = tmp_path / "page.html"
    said = quorate("check", new, "--against", EXAMPLE, "--json", "--page", page)
    [cluster] = json.loads(said.out)["clusters"]
    assert "drbd" in cluster["files"].values()
    [worse] = cluster["against"]["worse"]
    fates = [{f["resource"]: f["what"] for f in worse[side]["fates"]} for side in worse]
    assert fates == [{"disk": "promoted", "mail": "starts"}, {"disk": "down", "mail": "down"}]
    assert "Before: Starts on west: mail" in html.parse(page).getroot().text_content()


@pytest.mark.parametrize(
    ("text", "line"),
    [
        ("primitive ip IPaddr2 params ip=192.0.2.9\nlocation at ip 9: west", "Starts on west: ip"),
        ("pcs property set stonith-timeout=70\npcs resource disable mail", "Stops on east: mail"),
    ],
)
def test_a_part_is_applied_to_the_old_configuration(tmp_path, quorate, text, line):
    (tmp_path / "part").write_text(text)
    said = quorate("check", tmp_path / "part", "--against", EXAMPLE)
    assert f"When it is applied\n  {line}\n\n" in said.out


def test_each_side_is_one_cluster(tmp_path, quorate):
    quorate("check", EXAMPLE, edited(tmp_path), "--against", EXAMPLE).refuses("two clusters")
    quorate("check", "-", "--against", "-").refuses("only one side")


def test_the_manual_shows_real_output(quorate, monkeypatch):
    monkeypatch.chdir(CHECKOUT)
    words = "check", "examples/cluster-with-mistakes"
    assert_is_excerpt(sample("check"), quorate(*words).out)
    assert_is_excerpt(sample("check-against"), quorate(*words, "--against", "examples/cluster").out)
