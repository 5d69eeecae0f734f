"""A cluster of one's own: its inventory, its nodes over SSH, and what it does not offer."""

from datetime import timedelta

import pytest
from quorate.target.inventory import load_inventory
from quorate.target.target import Unsupported

pytestmark = pytest.mark.programs
NODES = """
  alpha: 192.0.2.11
  bravo: bravo.example.net
  arbiter: 192.0.2.13
"""


@pytest.fixture
def file(tmp_path):
    (tmp_path / "key").touch()
    return tmp_path / "inventory.yml"


def test_an_inventory_names_the_key_and_each_node(file):
    """A relative key lies beside the inventory."""
    file.write_text(f"key: key\nnodes:{NODES}")
    inventory = load_inventory(file)
    assert inventory.key == file.parent / "key"
    assert inventory.addresses["bravo"] == "bravo.example.net"


@pytest.fixture
def cluster(connect):
    return connect()


@pytest.mark.parametrize(
    ("ask", "what"),
    [
        (lambda target: target.links, "links"),
        (lambda target: target.host, "host"),
        (lambda target: target.run_later(("expire",), after=timedelta()), "quorate expire"),
    ],
)
def test_what_it_does_not_offer_is_said(cluster, ask, what):
    with pytest.raises(Unsupported, match=what):
        ask(cluster)


def test_no_node_is_known_to_be_off(cluster):
    assert not any(map(cluster.is_off, cluster.plan.nodes.values()))


@pytest.mark.parametrize(
    ("text", "kept"),
    [
        (b'<nvpair id="a" name="password" value="hunter2"/>', b'value="****"'),
        (b'<nvpair name="SNMP_Secret" id="b" value="hunter2"/>', b'value="****"'),
        (b'<nvpair name="ipaddr" value="192.0.2.9"/>', b'value="192.0.2.9"'),
        (b'<nvpair name="passive" value="yes"/>', b'value="yes"'),
        (b'<nvpair name="hexadecimal_kg" value="hunter2"/>', b'value="****"'),
    ],
)
def test_what_looks_like_a_secret_is_not_kept(cluster, text, kept):
    cib = b"<cib><primitive><instance_attributes>%b</instance_attributes></primitive></cib>" % text
    assert kept in cluster.redact(cib)
    assert b"hunter2" not in cluster.redact(cib) + cluster.redact(text)
