"""Which packets of a node are lost, late, or find no room."""

import re

import pytest
from quorate import DroppedTraffic, FullConnectionTable, SlowTraffic

from suites.checks.selftest.faults.examples import HOST, PEER, PLAN

RULES = "nft/netdev quorate"
DROP, NOWHERE = "counter drop", "counter ether daddr set 02:00:00:00:00:00"


@pytest.mark.parametrize(
    ("way", "rules"),
    [
        ("both", [("ingress", DROP), ("egress", NOWHERE)]),
        ("in", [("ingress", DROP)]),
        ("out", [("egress", NOWHERE)]),
    ],
)
def test_packets_are_lost_at_the_card_of_each_network(site, machine, way, rules):
    DroppedTraffic(HOST, ("lan", "backplane"), way).inject(site)
    chosen = [(f"{hook}-{card}", lose) for card in ("eth2", "eth1") for hook, lose in rules]
    chains = [
        f"{chain} {{ type filter hook {chain.replace('-', ' device ')} priority -500; }}"
        for chain, _ in chosen
    ]
    text = machine.read(RULES)
    assert re.findall("^add chain netdev quorate (.*)$", text, re.MULTILINE) == chains
    assert re.findall("^add rule netdev quorate (.*)$", text, re.MULTILINE) == [
        f"{chain} {lose}" for chain, lose in chosen
    ]


@pytest.mark.parametrize(
    ("way", "chosen", "matches"),
    [
        ("in", {"peer": PEER}, ["ip saddr 10.77.2.12 "]),
        ("out", {"peer": PEER}, ["ip daddr 10.77.2.12 "]),
        ("in", {"ports": (5405,)}, ["th sport 5405 ", "th dport 5405 "]),
        ("in", {"percent": 30}, ["numgen random mod 100 < 30 "]),
        ("in", {"larger_than": 1200}, ["meta length > 1200 "]),
        ("in", {"for_ms": 700}, ["meta mark @meanwhile "]),
    ],
)
def test_only_the_chosen_packets_are_lost(site, machine, way, chosen, matches):
    DroppedTraffic(HOST, ("lan",), way, **chosen).inject(site)
    assert re.findall(r"gress-eth2 (.*)counter", machine.read(RULES)) == matches


@pytest.mark.parametrize(
    ("fault", "address"),
    [
        (DroppedTraffic(HOST, ("mgmt",), "out", ports=(1229,)), "10.77.0.1/1229"),
        (DroppedTraffic(HOST, ports=(5405,), peer=PEER), "10.77.1.12/5405"),
        (DroppedTraffic(HOST, peer=PEER, larger_than=1200), "10.77.1.12/9"),
        (DroppedTraffic(HOST, ("lan",), "in", ports=(5406,)), None),
    ],
)
def test_a_quiet_port_gets_a_packet_to_lose(site, machine, fault, address):
    for host in ("10.77.0.1", "10.77.1.12"):
        (machine.root / "dev/udp" / host).mkdir(parents=True)
    fault.inject(site)
    assert fault.bites(site)
    sent = [file for file in (machine.root / "dev/udp").rglob("*") if file.is_file()]
    assert sent == ([machine.root / "dev/udp" / address] if address else [])


def test_rules_that_lost_no_packet_do_not_bite(site, machine):
    machine.install("nft", "echo 'counter packets 0 bytes 0'")
    assert not DroppedTraffic(HOST).bites(site)


@pytest.mark.parametrize(("victim", "connections"), [(HOST, 8), (PLAN.arbitrator, 4)])
def test_the_connections_of_corosync_and_drbd_are_tracked_before_the_table_is_full(
    site, machine, victim, connections
):
    machine.write("proc/net/nf_conntrack", "")
    machine.write("second", "echo ASSURED >> proc/net/nf_conntrack")
    FullConnectionTable(victim).inject(site)
    assert machine.read("proc/net/nf_conntrack") == "ASSURED\n" * connections


def test_the_connection_table_has_its_usual_room_again_also_after_a_boot(site, machine):
    fault, limit = FullConnectionTable(HOST), "proc/sys/net/netfilter/nf_conntrack_max"
    fault.inject(site)
    assert machine.read(limit) == "1\n"
    fault.lift(site)
    assert machine.read(limit) == "4096"
    (machine.root / limit).unlink()  # a node that has booted anew tracks no connections
    fault.lift(site)
    assert not (machine.root / limit).exists()


LATE = """\
1 packets transmitted, 1 received, 0% packet loss, time 0ms
rtt min/avg/max/mdev = 250.543/250.543/250.543/0.000 ms"""
SOON = LATE.replace("250.543", "0.871")
NONE = "1 packets transmitted, 0 received, 100% packet loss, time 0ms"
QUEUED = """\
qdisc netem 8006: root refcnt 2 limit 1000 rate 10Kbit seed 17854571850405797521
 Sent 11900 bytes 22 pkt (dropped 0, overlimits 0 requeues 0)
 backlog 15982b 79p requeues 0"""
EMPTY = QUEUED.replace("15982b 79p", "0b 0p")


@pytest.mark.parametrize(
    ("answer", "queue", "slow"),
    [
        (LATE, EMPTY, True),
        (LATE, QUEUED, True),
        (SOON, EMPTY, False),
        (SOON, QUEUED, False),
        (NONE, QUEUED, True),
        (NONE, EMPTY, False),
    ],
)
def test_a_link_is_slow_if_the_answer_is_late_or_the_packet_waits(
    site, machine, answer, queue, slow
):
    """The answers of ping and tc are those of a real node."""
    machine.install("ping", f'[ "$8" = 10.77.2.1 ] && echo "{answer}"')
    machine.install("tc", f'echo "{queue}"')
    assert SlowTraffic(HOST, ("lan",), delay_ms=200).bites(site) is slow


@pytest.mark.parametrize(("late_ms", "slow"), [(11, True), (10, False)])
def test_a_low_rate_delays_a_large_packet(site, machine, late_ms, slow):
    machine.install("ping", f'[ "$7" = 1400 ] && echo "{LATE.replace("250.543", str(late_ms))}"')
    assert SlowTraffic(HOST, ("lan",), rate_kbit=1000).bites(site) is slow


def test_each_network_is_slow_and_must_be_late(site, machine):
    fault = SlowTraffic(HOST, ("backplane", "lan"), delay_ms=200, rate_kbit=1000)
    fault.inject(site)
    assert (
        machine.read("tc/eth1")
        == machine.read("tc/eth2")
        == ("qdisc root netem delay 200ms rate 1000kbit\n")
    )
    machine.install("ping", f'[ "$8" = 10.77.1.1 ] && echo "{LATE}" || echo "{SOON}"')
    assert not fault.bites(site)
