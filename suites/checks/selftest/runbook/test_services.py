"""What runs where after a step, by Pacemaker's real scheduler."""

import json

import pytest
from quorate.programs.safe import Unanswered, why_not

from suites.checks.selftest.runbook.paper import (
    colocation,
    location,
    pairs,
    primitive,
    promotable,
)

pytestmark = pytest.mark.programs
WEB, DB, FS = (primitive(name) for name in ("web", "db", "fs"))
ON_ALPHA = location("web", "alpha", 50)
WITH_PRIMARY = colocation("web", "pg-clone", more='with-rsc-role="Promoted"')
NEEDS_LAN = """<rsc_location id="lan" rsc="web"><rule id="lan-rule" score="-INFINITY">
<expression id="lan-ping" attribute="pingd" operation="lt" value="1"/></rule></rsc_location>"""
AS_SETS = """<rsc_colocation id="sets" score="INFINITY"><resource_set id="set">
<resource_ref id="fs"/><resource_ref id="web"/></resource_set></rsc_colocation>"""


def attributes(name, **values):
    return {n: pairs("instance_attributes", n, **{f"{name}_": v}) for n, v in values.items()}


def memory(of, mib):
    return pairs("utilization", of, hv_memory_=mib)


def test_a_harmless_step_says_what_moves_and_changes_nothing(two):
    cib = (two.start().folder / "cib.xml").read_bytes()
    done = two.run("quorate-safe --if stop alpha")
    assert (done.returncode, done.stdout) == (0, "quorum: bravo\nweb: alpha -> bravo\nsafe\n")
    assert (two.changes, (two.folder / "cib.xml").read_bytes()) == ([], cib)


@pytest.mark.parametrize(
    ("resources", "constraints", "more", "why"),
    [
        (
            primitive("web", memory("web", 4096)),
            "",
            {
                "of_nodes": {"alpha": memory("alpha", 8192), "bravo": memory("bravo", 2048)},
                "placement_strategy": "balanced",
            },
            "web needs hv_memory=4096, and bravo has 2048 left",
        ),
        (
            WEB + DB + FS,
            colocation("web", "db") + colocation("db", "fs") + location("fs", "bravo"),
            {},
            (
                "web needs db (the constraint web-with-db), but db needs fs (the constraint "
                "db-with-fs), but the constraint fs-bravo keeps fs from bravo"
            ),
        ),
        (
            WEB + FS,
            AS_SETS + location("fs", "bravo"),
            {},
            "web needs fs (the constraint sets), but the constraint fs-bravo keeps fs from bravo",
        ),
        (
            WEB,
            NEEDS_LAN,
            {"of_nodes": attributes("pingd", alpha=1000, bravo=0)},
            "the constraint lan (pingd=0) keeps web from bravo",
        ),
        (
            WEB + DB,
            ON_ALPHA + location("db", "bravo", 500) + colocation("web", "db", "-INFINITY"),
            {},
            "the constraint web-with-db keeps web apart from db on bravo",
        ),
        (WEB, location("web", "bravo", -1), {}, "the constraint web-bravo gives web the score -1"),
        (
            WEB,
            ON_ALPHA + location("fence", "bravo", 0),
            {"symmetric_cluster": "false"},
            "no constraint allows web on bravo",
        ),
    ],
    ids=["memory", "chain", "sets", "rule", "apart", "score", "opt-in"],
)
def test_the_scheduler_says_why_a_service_would_stop(two, resources, constraints, more, why):
    two.start(resources, constraints, **more)
    assert f"stops: web would stop: {why}" in two.harms("standby alpha")[0]


def test_a_promotion_score_is_named_and_the_step_is_not(two):
    scores = attributes("master-pg", alpha=1001, bravo=-1000)
    two.start(promotable("pg") + WEB, WITH_PRIMARY, of_nodes=scores)
    score = "bravo has the promotion score -1000 for pg"
    assert two.harms("lose alpha") == [
        f"promotion: pg would not be promoted: {score}",
        (
            "stops: web would stop: web needs the promoted role of pg (the constraint "
            f"web-with-pg-clone), but {score}"
        ),
    ]
    assert why_not(two.ask, "pg:promoted", ["bravo"]) == score
    two.change("", "cib.xml", '"-1000"', '"1000"')
    answer = two.forecast("move pg-clone bravo")
    assert (answer.after["pg:promoted"], answer.after["web"]) == (["bravo"], ["bravo"])


def test_a_lost_node_needs_a_fence_device_that_can_run(two):
    two.start(constraints=location("fence", "bravo"))
    why = "nobody can fence alpha: fence-bravo keeps fence from bravo"
    assert two.harms("lose alpha") == [f"stops: web would stop: {why}"]


def test_a_move_that_ends_in_a_tie_names_what_holds_the_group(two):
    two.start(f'<group id="site">{FS}{WEB}</group>', location("site", "alpha", "INFINITY"))
    assert two.harms("move site bravo") == [
        (
            "stays: fs would not move to bravo: fs has the score INFINITY on bravo, and INFINITY "
            "on alpha by the constraint site-alpha"
        )
    ]


def test_only_the_end_of_a_chain_can_be_removed(two):
    two.start(WEB + DB + FS, colocation("web", "db") + colocation("db", "fs"))
    assert two.harms("remove web") == []
    [harm] = two.harms("remove db")
    assert harm.endswith("web needs db (the constraint web-with-db), but db is disabled")


def test_the_configuration_after_a_removal_may_move_nothing(two):
    two.start(WEB + DB, ON_ALPHA)
    cib = (two.folder / "cib.xml").read_text()
    file = two.write("", "after.xml", cib.replace('node="alpha" score', 'node="bravo" score'))
    assert two.harms(f"remove db {file}") == ["disturbs: web would move to bravo"]


def test_without_an_answer_the_step_is_refused(two):
    two.start().program("alpha", "crm_simulate", "echo Could not connect >&2; exit 102")
    done = two.run("quorate-safe --if standby alpha --json")
    assert done.returncode == 1
    assert json.loads(done.stdout) == {
        "unknown": "Pacemaker's scheduler (crm_simulate) has failed: this node gives no status: "
        "Could not connect"
    }
    for step, missing in {"lose alfa": "no node alfa", "remove wbe": "no resource wbe"}.items():
        with pytest.raises(Unanswered, match=missing):
            two.forecast(step)
