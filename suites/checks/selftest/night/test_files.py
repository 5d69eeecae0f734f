"""The files that a night keeps, on what `quorate collect` has read from real labs."""

import shutil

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
    # These captures still have the kernel's command line, which `collect` masks.
    edits = parts.rows_of_sites(found.old.site, found.new.site, None)
    assert [row.text for row in edits if "cmdline ****" not in row.text] == []
    kept, fresh = make(found.new.site.files), make(read)
    assert (kept.files, kept.plan) == (fresh.files, fresh.plan)


def test_files_of_a_playbook_are_kept_without_any_secret_and_give_the_same_twin(tmp_path):
    cluster = shutil.copytree(CHECKOUT / "examples/cluster", tmp_path / "cluster")
    for name, old, new in (
        ("corosync.conf", "totem {", "# the switch takes hunter2a\ntotem {"),
        ("crm.txt", "plug=2", "plug=2 door_code=hunter2b"),
        ("mail.xml", "</name>", "</name><description>root: hunter2c</description>"),
    ):
        text = (cluster / name).read_text()
        assert old in text
        (cluster / name).write_text(text.replace(old, new, 1))
    [read] = clusters([cluster])
    name = files.keep(tmp_path, read)
    assert "hunter2" not in (tmp_path / files.FOLDER / name).read_text()
    kept = files.by_name(tmp_path, name)
    assert files.without_secrets(kept) == kept
    assert (make(kept).files, make(kept).plan) == (make(read).files, make(read).plan)
