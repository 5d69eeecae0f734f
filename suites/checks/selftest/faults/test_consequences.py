"""What must follow a fault, in each design."""

from functools import cache

import pytest
import quorate as q
from quorate.errors import Unsupported
from quorate.faults.consequences import consequences
from quorate.plan.load import load

THREE, SHARED = "three-hosts", "three-hosts shared-disk"
FAULTS = {
    "off": lambda node, _: q.PowerOff(node),
    "killed": lambda node, _: q.KilledProcess(node, "corosync"),
    "stopped": lambda node, _: q.StoppedProcess(node, "corosync"),
    "standby": lambda node, _: q.Standby(node),
    "isolated": lambda node, _: q.CarrierLoss(node),
    "backplane": lambda node, _: q.CarrierLoss(node, ("backplane",)),
    "lan": lambda node, _: q.CarrierLoss(node, ("lan",)),
    "disk": lambda node, t: q.FailedReplica(node, t.guests["web"]),
    "move": lambda node, t: q.Move(t.guests["web"], node, source=t.nodes["alpha"]),
    "paused": lambda node, t: q.PausedGuest(node, t.guests["web"]),
}


@cache
def topology_of(profiles):
    return load(profiles=profiles.split()).topology


def after(profiles, schedule):
    """Inject each fault while the earlier ones are in place."""
    topology, beside = topology_of(profiles), []
    hosts = {name: guest.prefers for name, guest in topology.guests.items()}
    for kind, node in map(str.split, schedule.split(",")):
        fault = FAULTS[kind](topology.machines[node], topology)
        found = consequences(topology, hosts, fault, beside)
        hosts = {name: fate.nodes[0] for name, fate in found.guests.items() if fate.nodes}
        beside.append(fault)
    fates = (f"{fate.part} {'/'.join(fate.nodes) or 'down'}" for fate in found.guests.values())
    return f"{found.impact.limits}: {', '.join(fates)}"


@pytest.mark.parametrize(
    ("profiles", "schedule", "expected"),
    [
        ("", "off alpha", "power_cut: hit bravo, bystander bravo"),
        ("", "off arbiter", "power_cut: unaffected alpha, unaffected bravo"),
        ("", "lan alpha", "lan_loss: hit bravo, bystander bravo"),
        ("", "backplane alpha", "replication_loss: hit alpha, hit bravo"),
        ("", "backplane alpha, off alpha", "power_cut: hit down, bystander bravo"),
        ("", "disk bravo, off alpha", "power_cut: hit down, bystander bravo"),
        ("", "off arbiter, off alpha", "power_cut: hit down, hit down"),
        ("", "move bravo, off bravo", "power_cut: hit alpha, hit alpha"),
        ("two-nodes", "off alpha", "power_cut: hit bravo, bystander bravo"),
        ("two-nodes", "isolated alpha", "isolation: hit alpha/bravo, hit alpha/bravo"),
        ("qdevice", "isolated alpha", "isolation: hit bravo, bystander bravo"),
        ("", "killed alpha", "power_cut: hit bravo, bystander bravo"),
        ("qdevice", "killed alpha", "lost_daemon: hit alpha/bravo, bystander bravo"),
        ("qdevice", "stopped alpha", "power_cut: hit bravo, bystander bravo"),
        ("qdevice", "off arbiter, off alpha", "power_cut: hit down, hit down"),
        (THREE, "off alpha", "power_cut: hit bravo, unaffected bravo, bystander charlie"),
        (THREE, "off charlie", "power_cut: unaffected alpha, bystander bravo, hit alpha"),
        (THREE, "off alpha, off bravo", "power_cut: hit down, hit down, hit down"),
        (THREE, "standby alpha, off bravo", "power_cut: hit down, hit charlie, unaffected charlie"),
        (SHARED, "off alpha", "power_cut: hit bravo/charlie, bystander bravo, bystander charlie"),
        (SHARED, "move charlie", "planned_move: hit charlie, bystander bravo, bystander charlie"),
    ],
)
def test_the_topology_says_what_becomes_of_each_guest(profiles, schedule, expected):
    assert after(profiles, schedule) == expected


def test_nothing_is_promised_beside_a_fault_without_an_impact():
    with pytest.raises(Unsupported, match="has no IMPACT"):
        after("", "paused alpha, off bravo")


def test_wrong_votes_do_not_excuse_a_missing_failover():
    topology = load(settings=["nodes.arbiter=null"]).topology
    found = consequences(topology, {"web": "alpha"}, q.PowerOff(topology.nodes["alpha"]))
    assert found.guests["web"] == ("hit", ("bravo",))
