"""`quorate inventory`."""

from io import BytesIO

import pytest
from quorate.cli.inventory_command import inventory
from quorate.errors import InputError
from quorate.existing.first_inventory import describe
from quorate.site.read.files import Files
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
