"""What Pacemaker does after a change, in a cluster that has a past."""

import pytest
from lxml import etree
from quorate.report.forecast_words import actions
from quorate.site.check.check import clusters
from quorate.site.forecast.simulation import present
from quorate.site.forecast.transition import follow_change
from quorate.site.secrets import MASK
from quorate.site.site import Site

from suites.checks.selftest.fixes.drawn import Cluster, settle

pytestmark = pytest.mark.programs
NOTHING = ["Nothing stops, restarts or moves"]


class Running(Cluster):
    """Two nodes and the VM `shop` on oak. `change` returns what Quorate expects of an edit."""

    def __init__(self, file):
        super().__init__(seed=2)
        self.file, self.site, self.state = file, None, None
        for name in ("shop-disks", "shop-with", "shop-after"):
            self.remove(name)
        self.locate("shop-home", "shop", "oak", "100")

    def run(self):
        self.file.write_bytes(etree.tostring(self.root))
        settle(self.file)
        self.root = etree.parse(self.file).getroot()

    def read(self):
        self.file.write_bytes(etree.tostring(self.root))
        return Site(clusters([self.file])[0])

    def collect(self, *, is_masked=False):
        for result in self.root.iterfind(".//lrm_rsc_op") if is_masked else ():
            result.attrib.update({key: MASK for key in result.attrib if key.endswith("digest")})
        self.site = self.read()
        self.state = present(self.site)

    def change(self, name, kind, option, value):
        self.set(self.by_id(name), f"{kind}_attributes", option, value)
        old, self.site = self.site, self.read()
        self.state, its_actions = follow_change(self.site, old, self.state)
        return [*actions(its_actions)]


@pytest.fixture
def cluster(tmp_path):
    return Running(tmp_path / "cib.xml")


def test_a_finished_migration_causes_nothing(cluster):
    cluster.set(cluster.by_id("shop"), "meta_attributes", "allow-migrate", "true")
    cluster.run()
    cluster.move("shop", "elm")
    cluster.run()
    assert cluster.root.find(".//lrm_rsc_op[@operation='migrate_from']") is not None
    cluster.collect()
    assert cluster.change("fence-oak", "instance", "plug", "7") == ["Restarts on elm: fence-oak"]
    assert cluster.change("shop", "instance", "force_stop", "1") == ["Restarts on elm: shop"]
    assert cluster.change("shop", "meta", "target-role", "Stopped") == ["Stops on elm: shop"]
    assert cluster.change("shop", "meta", "failure-timeout", "1h") == NOTHING


def test_a_restart_that_was_put_off_before_the_collection(cluster):
    cluster.run()
    cluster.unmanage("shop", "oak")
    cluster.misplace_option("shop", "oak")
    cluster.run()
    cluster.collect()
    assert cluster.change("shop", "meta", "is-managed", "true") == ["Restarts on oak: shop"]


@pytest.mark.parametrize("is_masked", [False, True])
@pytest.mark.parametrize(
    ("config", "wanted"), [("/b.xml", ["Restarts on oak: shop"]), ("/etc/guests/shop.xml", NOTHING)]
)
def test_a_restart_is_put_off_beyond_other_actions(cluster, is_masked, config, wanted):
    cluster.run()
    cluster.unmanage("shop", "oak")
    cluster.collect(is_masked=is_masked)
    assert cluster.change("shop", "instance", "config", "/a.xml") == NOTHING
    assert cluster.change("fence-oak", "instance", "plug", "7") == ["Restarts on elm: fence-oak"]
    assert cluster.change("shop", "instance", "config", config) == NOTHING
    assert cluster.change("shop", "meta", "is-managed", "true") == wanted


@pytest.mark.parametrize("is_masked", [False, True])
def test_each_reload_is_named_once(cluster, is_masked):
    cluster.add_replica("shop")
    cluster.run()
    cluster.collect(is_masked=is_masked)
    for timeout in ("5", "6"):
        said = cluster.change("shop-disk", "instance", "wfc_timeout", timeout)
        assert said == ["Restarts on oak: shop", "Reloads on elm and oak: shop-disk"]
        assert cluster.change("shop", "meta", "failure-timeout", timeout) == NOTHING


def test_a_second_move_is_named(tmp_path):
    cluster = Running(tmp_path / "cib.xml")
    Cluster.__init__(cluster, seed=33)
    cluster.write(cluster.file)
    cluster.option("placement-strategy", "utilization")
    cluster.collect()
    assert sorted(cluster.change("fence-elm", "meta", "target-role", "Started")) == [
        "Starts on ash: fence-elm",
        "Stops on ash, and starts on oak: fence-elm",
    ]
