"""`check` knows the wrapper of `quorate fence-peer`, as each release has printed it."""

from pathlib import Path

import pytest
from quorate.site.drbd.fence_peer import wrapper

from suites.checks.selftest.site.example import checked, edited, found

RELEASED = Path(__file__).parents[1] / "captured" / "wrappers"
NO_QUORUM = ("corosync.conf | two_node: 1 |", "crm.txt | | property no-quorum-policy=ignore")


def remarks(result, severity):
    return {(f.rule.name, remark.text) for f in result.of(severity) for remark in f.remarks}


def after_power_cut(result):
    return next(fate for fate in result.forecasts[0].fates if fate.resource == "mail")


@pytest.mark.parametrize(
    ("release", "path"),
    [
        ("0.1.0", "fence-peer"),
        ("0.2.0", "west/usr/local/sbin/fence-peer"),
        ("0.3.0", "west/handlers/fence-peer"),
    ],
)
def test_a_faulty_one_is_an_error_and_prevents_a_failover_without_quorum(tmp_path, release, path):
    edited(tmp_path, "WRAPPER", *NO_QUORUM, f"{path} | |")
    (tmp_path / path).write_text((RELEASED / f"{release}.txt").read_text())
    result = checked(tmp_path)
    assert ("wrapper-outdated", f"from Quorate {release}") in remarks(result, "error")
    assert "waits for a quorum" in after_power_cut(result).why


def test_one_that_misses_a_quick_return_is_an_error_and_fails_over_without_quorum(tmp_path):
    edited(tmp_path, "WRAPPER", *NO_QUORUM)
    (tmp_path / "fence-peer").write_text((RELEASED / "0.8.0.txt").read_text())
    result = checked(tmp_path)
    assert remarks(result, "error") == {("wrapper-outdated", "from Quorate 0.4.0 to 0.8.0")}
    assert after_power_cut(result).nodes == ("west",)


def test_that_of_today_fails_over_without_quorum(tmp_path):
    (edited(tmp_path, "WRAPPER", *NO_QUORUM) / "fence-peer").write_text(wrapper(80))
    result = checked(tmp_path)
    assert not result.findings
    assert "wrapper" not in "".join(result.unchecked)
    assert after_power_cut(result).nodes == ("west",)


def test_one_that_was_not_given_is_not_checked(tmp_path):
    result = checked(edited(tmp_path, "WRAPPER"), forecast=False)
    assert "is a faulty wrapper" in "".join(result.unchecked)


def test_it_is_known_under_any_name_with_its_timeout(tmp_path):
    edited(tmp_path, "drbd.res | /usr/lib/drbd/crm-fence-peer.sh | /opt/ban")
    (tmp_path / "ban").write_text(wrapper(200))
    assert found(tmp_path) == {("handler-outlasts-promotion", 16)}


def test_with_drbd_9_nothing_fails_over(tmp_path):
    result = checked(edited(tmp_path, "WRAPPER", "DRBD_9"))
    assert [f.rule.name for f in result.of("error")] == ["handler-for-drbd-8", "service-stays-down"]
    assert "is for DRBD 8.4" in after_power_cut(result).why
