"""A VM takes its current memory. Its maximum gets a warning."""

import pytest
from lxml import etree
from quorate.plan.load import load
from quorate.site.check.check import check, clusters
from quorate.site.check.compare import compare
from quorate.site.twin import overrides

from suites.checks.selftest.gate.company import company, twin_of

BY_AGENT = ("crm.txt", "shop.xml op", "shop.xml utilization hv_memory=16384 op")
NO_BALLOON = ("shop.xml", "<devices>", "<devices><memballoon model='none'/>")
PINNED = ("shop.xml", "<devices>", "<memoryBacking><locked/></memoryBacking><devices>")


def shop(place, gib, most_gib, *edits, node_gib=12):
    current = ("shop.xml", "<os>", f"<currentMemory>{gib << 20}</currentMemory><os>")
    return company(place, {"shop": most_gib}, current, *edits, node_gib=node_gib)


@pytest.mark.parametrize(
    ("sizes", "need_gib", "rules"),
    [
        ((8, 12), 8, set()),
        ((8, 16), 8, {"memory-overcommitted"}),
        ((8, 16, BY_AGENT), 8, {"memory-overcommitted"}),
        ((20, 20, BY_AGENT), 20, {"memory-short"}),
        ((8, 16, NO_BALLOON), 16, {"memory-short"}),
        ((8, 16, PINNED), 16, {"memory-short"}),
        ((16, 8), 8, set()),
    ],
)
def test_check_and_forecast_count_what_a_vm_takes(tmp_path, sizes, need_gib, rules):
    checked = check(*clusters([shop(tmp_path, *sizes)]))
    assert {
        one.rule.name for one in checked.findings if one.rule.name.startswith("memory-")
    } == rules
    needs = {need for one in checked.forecasts for need, _ in one.memory_mib.values()}
    assert needs == {need_gib * 1024}


def test_a_twin_has_the_current_size_and_pacemaker_the_maximum(tmp_path):
    twin = twin_of(shop(tmp_path / "files", 8, 16, node_gib=32))
    assert load(twin).guests["shop"].memory_mib == 8192
    assert "shop has 8192 of 16384 MiB" in " ".join(load(twin).twin.left_out)
    for mib, stated in ((8192, "16384"), (9000, "16384"), (20000, "20000")):
        cib = overrides.cib(load(twin, settings=[f"guests.shop.memory_mib={mib}"]), {})
        assert etree.fromstring(cib).xpath("//primitive//*[@name='hv_memory']/@value") == [stated]


@pytest.mark.parametrize(("sizes", "is_asked"), [((9, 16), True), ((8, 17), True), ((8, 9), False)])
def test_no_size_grows_without_a_word_if_the_nodes_memory_is_unknown(tmp_path, sizes, is_asked):
    old = clusters([shop(tmp_path / "old", 8, 16, node_gib=0)])
    new = clusters([shop(tmp_path / "new", *sizes, node_gib=0)])
    assert ("MiB for its guests" in " ".join(compare(*new, *old).new.unchecked)) is is_asked
