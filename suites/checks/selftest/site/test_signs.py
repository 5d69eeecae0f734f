"""The signs of a service are those of all that must run with it on one node."""

import pytest
from quorate.site.check.check import clusters
from quorate.site.site import Site
from quorate.site.topology.service_signs import signs_of

CLUSTER = """\
pcs resource create ip ocf:heartbeat:IPaddr2 ip=192.0.2.7 --group shop
pcs resource create db ocf:heartbeat:mysql pid=/run/mysqld/shop.pid --group shop
pcs resource create app systemd:shop --group shop
pcs resource create data ocf:heartbeat:Filesystem device=/dev/sdb directory=/srv fstype=xfs
pcs resource create all ocf:heartbeat:Filesystem device=/dev/sdc directory=/all fstype=gfs2 clone
pcs constraint colocation add shop with data
pcs constraint colocation add shop with all-clone
pcs resource create lvs ocf:heartbeat:IPaddr2 ip=192.0.2.8 lvs_support=true
pcs resource create named ocf:heartbeat:IPaddr2 ip=cafe
pcs resource create old ocf:heartbeat:mysql pid=/all/old.pid
pcs resource create second ocf:heartbeat:nginx configfile=/srv/nginx.conf
pcs resource create proxy ocf:heartbeat:nginx
"""


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    file = tmp_path_factory.mktemp("site") / "setup.sh"
    file.write_text(CLUSTER)
    return Site(*clusters([file]))


@pytest.mark.parametrize(
    ("resource", "signs"),
    [
        (
            "app",
            {
                "address 192.0.2.7",
                "mount /srv",
                "pidfile /run/mysqld/shop.pid",
                "unit shop.service",
            },
        ),
        ("proxy", {"pidfile /run/nginx.pid"}),
        *((resource, set()) for resource in ("all", "lvs", "named", "old", "second")),
    ],
)
def test_only_what_no_other_node_may_have_is_a_sign(site, resource, signs):
    assert {*signs_of(site, site.cib.resources[resource])} == signs
