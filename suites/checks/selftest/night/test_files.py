"""The files that a night keeps, on what `quorate collect` has read from real labs."""

import pytest
from quorate.gate import checked, parts
from quorate.night import files
from quorate.paths import CHECKOUT
from quorate.site.check.check import clusters
from quorate.site.check.compare import compare
from quorate.site.twin.make import make

pytestmark = pytest.mark.programs


@pytest.mark.parametrize("design", ["", "-two-nodes", "-shared-disk"])
def test_kept_files_are_the_same_sound_cluster(tmp_path, design):
    [read] = clusters([CHECKOUT / f"suites/checks/selftest/captured/collected{design}.tar.xz"])
    found = compare(files.by_name(tmp_path, files.keep(tmp_path, read)), read)
    assert found.new.forecasts
    assert not [*checked.rows_of_first_check(found.new), *checked.rows_of_check(found)]
    assert not [*parts.rows_of_sites(found.old.site, found.new.site, None)]
    kept, fresh = make(found.new.site.files), make(read)
    assert (kept.files, kept.plan) == (fresh.files, fresh.plan)
