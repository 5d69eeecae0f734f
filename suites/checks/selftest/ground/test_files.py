"""Files for people are written whole, in UTF-8, or stay as they were."""

import os
import resource
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import pytest
from quorate.errors import InputError, LabError
from quorate.files import Output, edit_text, write_text
from quorate.paths import CHECKOUT

from suites.checks.selftest.stored_runs import rounds


@contextmanager
def full_disk(room=10):
    """No file can be larger than `room` bytes. Not a fixture: pytest may print into a file."""
    soft, hard = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (room, hard))
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, (soft, hard))


def test_a_file_that_does_not_fit_is_named_and_the_old_one_stays(tmp_path):
    file = tmp_path / "page.html"
    file.write_text("before")
    words = r"/page\.html: cannot be written \(File too large\)$"
    with pytest.raises(LabError, match=words), full_disk():
        write_text(file, "x" * 100_000)
    assert file.read_text() == "before"
    assert list(tmp_path.iterdir()) == [file]


def test_a_device_is_written_to_and_stays_one():
    write_text(Path(os.devnull), "text")
    assert Path(os.devnull).is_char_device()
    with pytest.raises(LabError, match=r"^/dev/full: cannot be written \(No space left"):
        write_text(Path("/dev/full"), "text")


def test_a_page_needs_no_locale_in_utf_8(tmp_path):
    [(before, after)] = rounds(tmp_path, (20, 21))
    command = [sys.executable, "-m", "quorate.cli", "compare", str(before), str(after)]
    ascii_only = {"LC_ALL": "C", "PYTHONUTF8": "0", "PYTHONCOERCECLOCALE": "0"}
    done = subprocess.run(
        [*command, "--page", str(tmp_path / "page.html")],
        env=os.environ | ascii_only,
        cwd=CHECKOUT,
        capture_output=True,
        text=True,
        check=False,
    )
    assert (done.returncode, done.stderr) == (0, "")
    assert "fault → answer" in (tmp_path / "page.html").read_text(encoding="utf-8")


NOTE = Output.beginning_with("note of Quorate", b"note: ")


def test_an_output_replaces_an_earlier_one_and_keeps_its_link_and_mode(tmp_path):
    file, link = tmp_path / "file", tmp_path / "link"
    link.symlink_to(file)
    NOTE.write(link, "note: 1")
    file.chmod(0o640)
    NOTE.write(link, "note: 2")
    assert link.is_symlink()
    assert (file.read_text(), file.stat().st_mode & 0o777) == ("note: 2", 0o640)


def test_an_output_replaces_an_empty_file_but_no_other(tmp_path):
    (file := tmp_path / "file").touch()
    NOTE.write(file, "mine")
    with pytest.raises(InputError, match="file: is no note of Quorate, and is not replaced; move"):
        NOTE.write(file, "note: 1")
    assert file.read_text() == "mine"


def add_line(text):
    return text + "by: Jörg\n"


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "windows-1252"])
@pytest.mark.parametrize("end", ["\n", "\r\n"])
def test_an_edit_keeps_the_encoding_and_the_line_ends(tmp_path, encoding, end):
    (file := tmp_path / "file").write_bytes(f"by: Jürgen{end}".encode(encoding))
    edit_text(file, add_line)
    assert file.read_bytes() == f"by: Jürgen{end}by: Jörg{end}".encode(encoding)


def test_an_edit_keeps_mixed_line_ends_and_bytes_of_no_encoding(tmp_path):
    (file := tmp_path / "file").write_bytes(b"a\r\n\x81\nb\r\nc\r\n")
    edit_text(file, lambda text: text.replace("b", "B"))
    assert file.read_bytes() == b"a\r\n\x81\nB\r\nc\r\n"


def test_a_character_that_the_encoding_lacks_is_refused(tmp_path):
    (file := tmp_path / "file").write_bytes(b"J\xfcrgen\n")
    with pytest.raises(InputError, match="save it as UTF-8"):
        edit_text(file, lambda text: text + "Łukasz\n")
    assert file.read_bytes() == b"J\xfcrgen\n"


@pytest.mark.parametrize("make_link", [Path.symlink_to, Path.hardlink_to])
def test_an_edit_keeps_links_mode_and_owner_and_is_whole_or_not_made(tmp_path, make_link):
    file, link = tmp_path / "file", tmp_path / "link"
    file.write_text("first\n")
    file.chmod(0o660)
    if os.geteuid() == 0:
        os.chown(file, 1234, 5678)
    before = file.stat()
    make_link(link, file)
    with pytest.raises(LabError, match="link: cannot be written"), full_disk():
        edit_text(link, add_line)
    assert file.read_text() == "first\n"
    edit_text(link, lambda text: add_line(text.upper()))
    after = file.stat()
    assert link.samefile(file)
    assert file.read_text() == "FIRST\nby: Jörg\n"
    assert (after.st_mode, after.st_uid, after.st_gid) == (0o100660, before.st_uid, before.st_gid)
    assert {*tmp_path.iterdir()} == {file, link}


def test_edits_at_the_same_time_lose_nothing(tmp_path):
    def slowly_add_line(text):
        time.sleep(0.01)  # without the lock, another edit would read the old text now
        return add_line(text)

    with ThreadPoolExecutor(8) as pool:
        [*pool.map(edit_text, [tmp_path / "file"] * 8, [slowly_add_line] * 8)]
    assert (tmp_path / "file").read_text() == "by: Jörg\n" * 8


def test_a_failed_edit_of_a_missing_file_leaves_none(tmp_path):
    with pytest.raises(LabError), full_disk():
        edit_text(tmp_path / "file", lambda _: "x" * 100)
    assert not any(tmp_path.iterdir())
