"""`quorate inventory`."""

import re
from io import BytesIO

import pytest
from quorate.cli.inventory_command import inventory
from quorate.errors import InputError
from quorate.existing.first_inventory import describe
from quorate.site.read.files import Files
from quorate.site.read.listeners import parse_sockets
from quorate.site.site import Site
from quorate.target.inventory import load_inventory

from suites.checks.selftest.existing.loopback import NODES

ADDRESS = """<primitive id="{0}" class="ocf" provider="heartbeat" type="IPaddr2">
<instance_attributes id="{0}-a"><nvpair id="{0}-ip" name="ip" value="{1}"/></instance_attributes>
</primitive>"""
CIB = f"""<cib><configuration><crm_config/>
<nodes><node id="1" uname="db1"/><node id="2" uname="db2"/></nodes>
<resources>
<group id="web">{ADDRESS.format("ip", "2001:db8::1")}
<primitive id="nginx" class="systemd" type="nginx"/></group>
{ADDRESS.format("db-ip", "192.0.2.2")}{ADDRESS.format("null", "192.0.2.3")}
<primitive id="db" class="ocf" provider="heartbeat" type="pgsql"/>
<primitive id="vm" class="ocf" provider="heartbeat" type="VirtualDomain"/>
</resources>
<constraints><rsc_colocation id="c" rsc="db" with-rsc="db-ip" score="INFINITY"/></constraints>
</configuration></cib>"""
PROXY = '<primitive id="proxy" class="systemd" type="haproxy"/>'
GROUP = f'<group id="lb">{ADDRESS.format("ip", "192.0.2.1")}{PROXY}</group></resources>'
CLONE = f'{ADDRESS.format("ip", "192.0.2.1")}<clone id="proxies">{PROXY}</clone></resources>'
ORDERED = f"""{ADDRESS.format("ip", "192.0.2.1")}{PROXY}</resources>
<constraints><rsc_order id="o" first="ip" then="proxy"/></constraints>"""
INTERFACES = " lo 00:00:00:00:00:00 ipv4 127.0.0.1/8\n eth0 52:54:00:00:00:01 ipv4 192.0.2.4/24\n"


def test_it_names_all_nodes_allows_nothing_and_overwrites_nothing(nodes, tmp_path):
    file, config = tmp_path / "first.yml", nodes.state / "ssh_config"
    inventory("bravo", file, config)

    written = load_inventory(file)
    assert (written.addresses, written.allow) == ({node: node for node in NODES}, ())
    assert '# web: {probe: "ping://ADDRESS"}' in file.read_text()
    assert nodes.changes == []
    with pytest.raises(InputError, match="exists"):
        inventory("bravo", file, config)
    with pytest.raises(InputError, match="HOST or USER@HOST"):
        inventory("-V", tmp_path / "other.yml")


def test_each_address_gets_the_probe_of_what_runs_with_it(tmp_path):
    files, file = Files("cluster"), tmp_path / "first.yml"
    files.read("cib.xml", BytesIO(CIB.encode()))
    file.write_text("\n".join(describe(Site(files), "db1", "db1.example.net", {"vm": INTERFACES})))

    written = load_inventory(file)

    assert written.addresses["db2"] == "db2.example.net"
    assert {name: service.probe for name, service in written.services.items()} == {
        "web": "http://[2001:db8::1]/",
        "db-ip": "tcp://192.0.2.2:5432",
        "null": "ping://192.0.2.3",
        "vm": "ping://192.0.2.4",
    }


@pytest.mark.parametrize(
    ("resources", "listens", "probe"),
    [
        (GROUP, [("0.0.0.0:8404", "haproxy"), ("192.0.2.1:443", "haproxy")], "tcp://192.0.2.1:443"),
        (CLONE, [("*:80", "haproxy"), ("0.0.0.0:25", "postfix")], "http://192.0.2.1/"),
        (GROUP.replace("haproxy", "nginx"), [("[::]:8443", "nginx")], "tcp://192.0.2.1:8443"),
        (GROUP, [("127.0.0.1:80", "haproxy"), ("*:9100", "exporter")], "ping://192.0.2.1"),
        (GROUP.replace("haproxy", "mysqld"), [("*:3307", "mysqld")], "mysql://192.0.2.1:3307"),
        (GROUP, [("192.0.2.1:5433", "postgres")], "postgresql://192.0.2.1:5433"),
        (GROUP, [("192.0.2.1:5432", "postgres")], "tcp://192.0.2.1:5432"),
        (ORDERED, [("*:8443", "haproxy")], "tcp://192.0.2.1:8443"),
        (ORDERED.replace("haproxy", "nginx"), [], "http://192.0.2.1/"),
    ],
    ids=[
        *("group", "clone", "other port", "nothing", "mysql"),
        *("second postgresql", "postgresql", "only ordered", "left behind"),
    ],
)
def test_the_port_is_that_at_which_the_server_listens(resources, listens, probe):
    files = Files("cluster")
    files.read("cib.xml", BytesIO(re.sub("(?s)<group.*</constraints>", resources, CIB).encode()))
    answer = "2: eth0    inet 192.0.2.1/24 scope global\n" + "".join(
        f'listens {at} users:(("{unit}",pid=7,fd=3),("{unit}",pid=6,fd=3)) {unit}.service\n'
        for at, unit in [("0.0.0.0:22", "sshd"), *listens]
    )

    text = "\n".join(describe(Site(files), "db1", "db1", {}, [parse_sockets(answer)]))

    assert f'{{probe: "{probe}"}}' in text
    assert ("a ping does not test the service" in text) == probe.startswith("ping")
