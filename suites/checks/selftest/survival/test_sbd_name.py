"""A node whose SBD has another node's name."""

import pytest
from quorate.site.monitor import monitor
from quorate.survival.sbd_name import name_in_options

from suites.checks.selftest.site.collected import visits


@pytest.mark.parametrize(
    ("options", "name"),
    [("-n a", "a"), ("-W -nb.test -v", "b.test"), ("-vn c", "c"), ("-n a -n d", "d"), ("-W", "")],
)
def test_the_name_is_read_as_getopt_does(options, name):
    assert name_in_options(options) == name


@pytest.mark.parametrize(("name", "is_wrong"), [("bravo", False), ("alpha", True)])
def test_monitor_names_the_copied_file_and_the_outage(name, is_wrong):
    names = {"alpha": "alpha", "bravo": name, "arbiter": "arbiter"}
    files = (f'{node}/etc/default/sbd | | SBD_OPTS="-n {own}"' for node, own in names.items())
    found = {one.rule: one for one in monitor.judged(visits("ONLY_SBD", *files)).alerts}
    assert ("sbd-name-wrong" in found, "service-stays-down" in found) == (is_wrong, is_wrong)
    assert "files-differ" not in found
    if is_wrong:
        assert 'On bravo, write `SBD_OPTS="-n bravo"`' in found["sbd-name-wrong"].remedy
