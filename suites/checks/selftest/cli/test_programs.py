"""`quorate programs`. test_installed.py runs what it writes."""

import pytest
from quorate.programs import COMMANDS, quorate_safe


def test_an_older_program_is_replaced_and_a_link_to_another_file_is_refused(quorate, tmp_path):
    other = tmp_path / "other"
    other.write_text("old")
    (tmp_path / "quorate-safe").symlink_to(other)
    quorate("programs", str(tmp_path)).refuses("quorate-safe: is no program of Quorate")
    (tmp_path / "quorate-safe").unlink()
    (tmp_path / "quorate-safe").write_bytes(quorate_safe() + b"older")

    done = quorate("programs", str(tmp_path))

    assert done.out.splitlines()[:3] == [str(tmp_path / name) for name in COMMANDS]
    assert (tmp_path / "quorate-safe").read_bytes() == quorate_safe()
    assert other.read_text() == "old"


@pytest.mark.parametrize("folder", ["", __file__], ids=["empty", "file"])
def test_what_is_no_folder_is_refused(quorate, folder):
    assert "is no folder; name one" in quorate("programs", folder).err


def test_the_help_names_each_program(quorate):
    assert [name for name in COMMANDS if name not in quorate("--help").out] == []
