"""Why a service that Pacemaker runs does not answer."""

import socket

import pytest
from quorate.existing.diagnosis import why_silent
from quorate.site.read.firewall import Packet, dropped_by

from suites.checks.selftest.existing.loopback import captured, free_port

WEB = Packet("192.0.2.9", "192.0.2.100", "tcp", 80, "eth0")
REJECTED = "`reject with icmpx admin-prohibited` in the chain filter_INPUT (table inet zones)"
CLOSED = "table ip host {\n\tchain in {\n\t\ttype filter hook input; policy drop;\n\t}\n}"


@pytest.mark.parametrize(
    ("other", "rule"),
    [
        ({}, REJECTED),
        ({"port": 443}, ""),
        ({"port": 8005}, ""),
        ({"port": 8001}, "`tcp dport 8001 counter drop` in the chain INPUT (table ip filter)"),
        ({"port": 443, "protocol": "udp"}, REJECTED),
        ({"device": "bond0"}, ""),
        ({"protocol": "icmp", "port": 0}, ""),
        ({"port": 5432}, REJECTED),
        ({"port": 5432, "source": "192.0.2.200"}, ""),
        ({"port": 5432, "source": "198.51.100.7"}, ""),
        ({"port": 25}, REJECTED),
        ({"port": 25, "destination": "192.0.2.12"}, ""),
        ({"source": "2001:db8::9", "destination": "2001:db8::1"}, ""),
    ],
)
def test_the_rule_that_stops_a_packet(other, rule):
    found = dropped_by(captured("nft-ruleset.txt"), WEB._replace(**other))
    assert found.removeprefix("the rule ") == rule


def test_a_vm_is_behind_the_chains_that_forward():
    found = dropped_by(captured("nft-ruleset.txt"), WEB, "forward")
    assert found == "the policy `drop` of the chain FORWARD (table ip filter)"


def test_the_node_tells_where_its_server_listens_and_what_stops_a_probe(connect, nodes):
    port = free_port()
    target = connect(services={"web": {"probe": f"tcp://127.0.0.1:{port}"}})
    (nodes.state / "ip").write_text("1: eth0    inet 127.0.0.1/8 scope host\n")
    (nodes.state / "ss").write_text(f'LISTEN 0 9 [::1]:{port} [::]:* users:(("db",pid=0,fd=3))\n')

    def cause():
        return why_silent(target, "web", "alpha", "answer 503")[0]

    assert cause() == f"nothing listens at 127.0.0.1 port {port} on alpha: db listens only at ::1"
    nodes.edit("ss", "[::1]", "*")
    (nodes.state / "nft").write_text(CLOSED)
    assert cause().endswith("the policy `drop` of the chain in (table ip host) stops the probe")
    with socket.create_server(("127.0.0.1", port)):
        assert cause().endswith("but its probe fails (answer 503)")
    assert nodes.changes == []
