"""A command that names a resource with a typo."""

import pytest

from suites.checks.selftest.site.example import EXAMPLE


@pytest.mark.parametrize(
    ("line", "way_out"),
    [
        ("pcs resource update mial op start timeout=9min", "did you mean mail?"),
        ("pcs stonith update fence-esat plug=2", "did you mean fence-east?"),
        ("pcs resource disable printer", "creates; add the output of `cibadmin -Q`"),
    ],
)
def test_the_nearest_name_is_offered(quorate, tmp_path, line, way_out):
    (script := tmp_path / "change.sh").write_text(f"{line}\n")
    done = quorate("check", script, "--against", EXAMPLE, "--no-forecast")
    assert way_out in " ".join((done.out + done.err).split())
