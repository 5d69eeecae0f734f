"""`make forecast`: what `quorate check` says of the lab's own files happens on the lab."""

import shlex
import subprocess
import sys
from contextlib import ExitStack
from functools import partial

import pytest
import quorate as q
from lxml import etree
from quorate.cluster.cluster import POLL
from quorate.judge.measures.outage import writes
from quorate.site.check.check import check, clusters
from quorate.waiting import wait_for

pytestmark = pytest.mark.slow
QUORATE = (sys.executable, "-m", "quorate.cli")
ROLES = pytest.mark.parametrize("place", range(3), ids=["first", "second", "arbitrator"])


@pytest.fixture(scope="module")
def checked(living_cluster, tmp_path_factory):
    """The result for the files that `quorate collect` fetches from the restored nodes."""
    lab, folder = living_cluster, tmp_path_factory.mktemp("cluster")
    lab.baseline.begin_test()
    ssh = shlex.join([*QUORATE, "ssh", f"--lab={lab.state.name}", f"--lab-dir={lab.state.root}"])
    subprocess.run(
        [*QUORATE, "collect", *lab.plan.nodes, "--into", folder, "--ssh", ssh], check=True
    )
    return check(*clusters([folder]))


def forecast_of(checked, event, *nodes):
    """Return the forecast for an event."""
    names = {node.name for node in nodes}
    return next(one for one in checked.forecasts if (one.event, {*one.nodes}) == (event, names))


def node_at(cluster, place):
    """Return a data node, or the arbitrator."""
    return [*cluster.target.plan.data_nodes, cluster.arbitrator][place]


def running(cluster, asked, lost=None):
    """Return each resource with its node, as these nodes report it. A replica must be promoted."""
    found = set()
    for node in asked:
        tree = etree.fromstring(cluster.target.shell.check(node, "crm_mon --output-as=xml"))
        active = "//resource[@role!='Unpromoted'][not(starts-with(@resource_agent, 'stonith'))]"
        seen = {*tree.xpath("nodes/node[@online='true']/@name")} - {lost}
        if node.name not in seen:  # it is electing a controller
            return {("unknown", node.name)}
        for one in tree.xpath(active):
            found |= {(one.get("id"), at.get("name")) for at in one if at.get("name") in seen}
    return found


def comes_true(cluster, forecast, asked):
    """Wait until all runs where the forecast says. A guest that stays must never have ended."""
    wanted = {(fate.resource, node) for fate in forecast.fates for node in fate.nodes}
    look = partial(
        running, cluster, asked, forecast.nodes[0] if forecast.event == "power" else None
    )
    plan, patience = cluster.target.plan, cluster.target.timings.patience
    wait_for(f"only {sorted(wanted)} run", look, wanted.__eq__, within=patience, every=POLL)
    fates = {fate.resource: fate for fate in forecast.fates}
    for name, guest in plan.guests.items():
        for node in fates[name].nodes:
            cluster.wait_until(q.runs_on(guest, plan.nodes[node]))
        assert fates[name].what != "stays" or not cluster.ends_of(guest)
    for node, memory_mib in forecast.memory_mib.items():
        needed = sum(one.memory_mib for one in plan.guests.values() if (one.name, node) in wanted)
        assert memory_mib == (needed, plan.nodes[node].guests_mib)


def test_reference_cluster_has_no_finding(checked):
    """Its own files break no rule, and each kind of file was fetched."""
    assert [(one.rule.name, one.remarks) for one in checked.findings] == []
    assert not [line for line in checked.site.unchecked if "add " in line or "collect" in line]


@ROLES
@pytest.mark.power
def test_power_cut(checked, cluster, inject, place):
    """When a node loses power, the named node fences it, and all runs where the forecast says."""
    victim = node_at(cluster, place)
    forecast, other = forecast_of(checked, "power", victim), node_at(cluster, place - 1)
    with inject(q.PowerOff(victim)):
        cluster.wait_until(q.fenced(victim))
        comes_true(cluster, forecast, [other])
    fencer = cluster.target.plan.nodes[forecast.fenced_from]
    journal = cluster.target.shell.check(fencer, "journalctl -b -t pacemaker-fenced")
    assert f"targeting {victim} using {forecast.devices[0]} returned 0" in journal
    for fate in (one for one in forecast.fates if one.resource in cluster.target.plan.guests):
        outages = writes(cluster.timeline.record(), f"{fate.resource}.redis")
        held = any(one.length.total_seconds() > 5 for one in outages)
        assert fate.what != "stays" or held == (f"drbd-{fate.resource}" in forecast.held)


@ROLES
@pytest.mark.operations
@pytest.mark.parametrize("alone", [True, False], ids=["only", "all but"])
def test_standby(checked, cluster, inject, place, alone):
    """When one node goes into standby, or all others do, all runs where the forecast says."""
    nodes = [one for one in cluster.nodes if (one == node_at(cluster, place)) is alone]
    with ExitStack() as faults:
        for node in nodes:
            faults.enter_context(inject(q.Standby(node)))
        cluster.wait_for_pacemaker(within=cluster.target.timings.patience)
        comes_true(cluster, forecast_of(checked, "standby", *nodes), [cluster.arbitrator])


@pytest.mark.network
def test_loss_of_quorum(checked, cluster, inject):
    """When no node hears another one, each stops what the forecast says."""
    nodes = cluster.target.plan.data_nodes
    with inject(q.PowerOff(cluster.arbitrator)):
        cluster.wait_until(q.fenced(cluster.arbitrator))
        with inject(q.DroppedTraffic(nodes[0], ports=(5405, 5406))):
            comes_true(cluster, forecast_of(checked, "quorum"), nodes)
