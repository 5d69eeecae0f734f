"""The findings of a lab's collection that is older than the question for the VMs' kernels."""


def assert_only_kernels_unknown(result, *, besides=()):
    [finding] = result.findings
    assert finding.rule.name == "vm-part-unknown"
    others = [spot.text for spot in finding.remarks if "the file /srv/media/" not in spot.text]
    assert sorted(others) == sorted(besides)
