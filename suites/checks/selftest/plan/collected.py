"""The findings of a lab's collection that is older than the question for the VMs' kernels."""

from suites.checks.selftest.site.example import OF_THE_OLD_LAB


def assert_only_kernels_unknown(result, *, besides=()):
    [finding] = [finding for finding in result.findings if finding.rule.name not in OF_THE_OLD_LAB]
    assert finding.rule.name == "vm-part-unknown"
    others = [spot.text for spot in finding.remarks if "the file /srv/media/" not in spot.text]
    assert sorted(others) == sorted(besides)
