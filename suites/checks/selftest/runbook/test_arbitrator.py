"""An arbitrator that is always in standby stays there, whichever block is pasted."""

import pytest

from suites.checks.selftest.runbook.paper import location, pairs, primitive
from suites.checks.selftest.runbook.terminal import paste

pytestmark = pytest.mark.programs
MARK = "Prepare an arbitrator in standby"
STANDBY = "crm_attribute --node charlie --name standby --query --quiet --default off"


@pytest.fixture
def cluster(three):
    """Only its standby keeps the VM from charlie."""
    in_standby = {"charlie": pairs("instance_attributes", "charlie", standby="on")}
    return three.start(primitive("web"), location("web", "charlie", 50), of_nodes=in_standby)


def paste_on_charlie(cluster, heading):
    return paste(cluster, heading, "charlie", NODE="charlie")


def test_it_is_refused_with_the_way_out_until_it_is_marked(cluster):
    way_out = "bring it back, or set only-votes=true if it is the arbitrator"
    assert cluster.run("quorate-safe").stderr == f"not safe: charlie: standby ({way_out})\n"
    assert paste_on_charlie(cluster, MARK).status == 0
    assert cluster.run("quorate-safe").stdout == "safe\n"


@pytest.mark.parametrize("heading", ["Bring back", 'Undo "Take out"'])
@pytest.mark.parametrize(("is_marked", "standby"), [(True, "on"), (False, "off")])
def test_only_a_node_without_the_mark_leaves_standby(cluster, heading, is_marked, standby):
    if is_marked:
        paste_on_charlie(cluster, MARK)
    assert paste_on_charlie(cluster, heading).status == 0
    assert cluster.ask(STANDBY).strip() == standby


def test_it_stays_in_standby_when_take_out_fails_halfway(cluster):
    paste_on_charlie(cluster, MARK)
    cluster.answers("charlie", "quorate-safe", {"--take-out": "echo safe", "--without": "exit 1"})
    assert paste_on_charlie(cluster, "Take out").status == 1
    assert cluster.ask(STANDBY).strip() == "on"


def test_the_forecast_of_its_return_moves_nothing_to_it(cluster):
    assert cluster.forecast("back charlie").after["web"] == ["charlie"]
    paste_on_charlie(cluster, MARK)
    answer = cluster.forecast("back charlie")
    assert answer.after == answer.before
