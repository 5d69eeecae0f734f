"""All readers of a cluster's health get one table of bad states, and agree or say why not."""

import re
import tomllib
from functools import cache
from io import BytesIO
from pathlib import Path

import pytest
from quorate.cluster.conditions import counts_votes, links_up, nothing_failed, settled
from quorate.cluster.snapshot import parse_membership, parse_pacemaker, parse_survey
from quorate.cluster.status import ClusterStatus
from quorate.existing import health
from quorate.plan.load import load
from quorate.site.read.files import Files
from quorate.site.site import Site

from suites.checks.selftest.runbook.test_safe import CAPTURED, COROSYNC, IDLE, VIEW, Answers

TABLE = tomllib.loads(Path(__file__).with_name("bad_states.toml").read_text())
NODES = ("alpha", "bravo", "arbiter")


@cache
def cluster():
    files = Files("the cluster")
    files.read("cib.xml", BytesIO((CAPTURED / "cib-settled-alpha.xml").read_bytes()))
    return load().topology, Site(files)


def answers_with(edits):
    surveys = {node: (CAPTURED / f"survey-settled-{node}.txt").read_text() for node in NODES}
    answers = Answers({node: COROSYNC + surveys[node].replace("drbd ", "") for node in NODES})
    answers |= {"": VIEW, "DC": IDLE}
    for who, pattern, new in edits:
        answers.change(who.replace("pacemaker", ""), pattern, new)
    return answers


def lab(answers):
    topology, _ = cluster()
    marked = {node: re.sub(r"(?m)^exists ", r"drbd \g<0>", answers[node]) for node in NODES}
    surveys = {node: parse_survey(text, topology) for node, text in marked.items()}
    healthy = settled(topology) & nothing_failed() & links_up(topology) & counts_votes(3)
    return healthy.lacking(ClusterStatus(surveys, parse_pacemaker(answers[""])))


def existing(answers):
    view = parse_pacemaker(answers[""])
    reports = (health.Health(n, view, parse_membership(answers[n]), answers[n], "") for n in NODES)
    return health.degraded(cluster()[1], reports)


def safe(answers):
    return answers.reasons()


@pytest.mark.parametrize("reader", [lab, existing, safe])
def test_a_healthy_cluster_is_accepted(reader):
    assert not reader(answers_with([]))


@pytest.mark.parametrize("state", TABLE)
def test_a_bad_state_is_told_unless_the_table_has_a_reason(state):
    answers = answers_with(TABLE[state]["edits"])
    accepting = {reader.__name__ for reader in (lab, existing, safe) if not reader(answers)}
    assert accepting == TABLE[state].get("accepts", {}).keys()


@pytest.mark.parametrize("state", TABLE)
def test_each_problem_has_a_fix_without_a_name_to_fill_in(state):
    for problem in existing(answers_with(TABLE[state]["edits"])):
        assert problem.fix.endswith(".")
        assert not re.search(r"\b(ID|NODE|NAME|OPTION|DAEMON|SERVICE)\b", problem.fix)
