"""`collect` asks a real network stack where qnetd is, and `check` names the VM or the node."""

import subprocess

import pytest
from quorate.site.collect import collect, probes
from quorate.site.rules.catalogue import RULES
from quorate.site.site import Site

from suites.checks.selftest.site.collected import visits

pytestmark = pytest.mark.programs

NETWORK = """set -e
ip link add lan type veth peer name far
ip address add 192.0.2.11/24 dev lan
ip neighbour add 192.0.2.50 lladdr 52:54:00:77:ff:02 dev lan
ip neighbour add 192.0.2.60 lladdr 52:54:00:12:34:56 dev lan
"""


def site_with(host, *edits):
    device = f"provider: corosync_votequorum\\ndevice {{\\nnet {{\\nhost: {host}\\n}}\\n}}"
    read = visits(f"*/corosync.conf | provider: corosync_votequorum | {device}", *edits)
    return Site(collect.as_files(read, "lab"))


def servers(site):
    return [remark.text for remark in RULES["quorum-device-on-node"].remarks(site)]


@pytest.mark.parametrize(
    ("host", "expected"),
    [("192.0.2.50", ["shop"]), ("192.0.2.11", ["alpha"]), ("192.0.2.60", []), ("192.0.2.70", [])],
)
def test_address_is_found_on_a_node_or_by_the_mac_address_of_a_vm(host, expected):
    calls = probes.script(site_with(host), "alpha").splitlines()
    [call] = (line for line in calls if line.startswith("answer running/qnetd.out"))
    done = subprocess.run(
        ["unshare", "--map-root-user", "--net", "sh"],
        input=f"{collect.FUNCTIONS.read_text()}{NETWORK}{call}\n",
        capture_output=True,
        text=True,
        check=True,
    )
    _, name, answer = done.stdout.split("\0")
    assert "no answer" not in answer
    assert servers(site_with(host, f"alpha/{name} | ALL | {answer}")) == expected


@pytest.mark.parametrize(
    ("host", "line", "expected"),
    [
        ("192.0.2.50", "192.0.2.50 shop.example.net", ["shop"]),
        ("judge", "192.0.2.50 judge web", ["web"]),
        ("judge", "192.0.2.12 bravo judge", ["bravo"]),
        ("judge", "192.0.2.60 judge\\n192.0.2.50 web", []),
    ],
)
def test_other_name_in_the_hosts_file_counts(host, line, expected):
    assert servers(site_with(host, f"*/etc/hosts | | {line}")) == expected
