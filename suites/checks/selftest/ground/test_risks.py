"""The file of accepted risks: reading, finding, matching and adding."""

from datetime import date

import pytest
from quorate.errors import InputError
from quorate.risks.file import NAME, append_risks, parse_risks, read_risks, risks_at
from quorate.risks.risk import Risk, accepting, why_not_accepted

TEXT = """\
# Agreed in the spring
- rule: service-stays-down
  subject: backup
  reason: its tape drive is on east
  by: the owner
  until: 2030-03-31
"""
TAPE = Risk(
    rule="service-stays-down",
    subject="backup",
    reason="its tape drive is on east",
    by="the owner",
    until=date(2030, 3, 31),
)
SLOW = Risk(rule="limit.reads", reason="it boots slowly", by="the owner", bound=120)
LAST_DAY, NEXT_DAY = date(2030, 3, 31), date(2030, 4, 1)


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_file_is_read_and_extended_as_people_save_it(tmp_path, encoding):
    file = tmp_path / NAME
    file.write_bytes(TEXT.rstrip().replace("\n", "\r\n").encode(encoding))
    assert read_risks(file) == [TAPE]
    append_risks(file, [SLOW, TAPE, SLOW])
    assert read_risks(file) == [TAPE, SLOW]
    assert file.read_text(encoding).startswith(TEXT)


@pytest.mark.parametrize("reason", ["true", "a: b # c", "größer", "- 'x\"", "12", "null"])
def test_reason_stays_text(tmp_path, reason):
    risk = Risk(rule="one-ring", reason=reason, by="the owner")
    append_risks(tmp_path / NAME, [risk])
    assert risks_at(tmp_path) == [risk]


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("  by: the owner\n", "", "entry 1: by is missing"),
        ("its tape drive is on east", "", "entry 1: reason is missing"),
        ("backup", "", "subject is empty"),
        ("backup", "[a, b]", "subject is no text"),
        ("until", "untill", "unknown key untill"),
        ("2030-03-31", "31.3.2030", "until is no day"),
        ("until: 2030-03-31", "bound: 120 s", "bound is no number"),
        ("until: 2030-03-31", "bound: .nan", "bound is no number"),
        ("- rule", "  rule", "is no list"),
        ("on east", "on: east", "line 4"),
        ("service-stays-down", "I5", "a lost write, which nobody can accept"),
        ("service-stays-down", "I1.two_nodes", "a VM that ran twice"),
    ],
)
def test_mistake_is_named(old, new, message):
    with pytest.raises(InputError, match=f"^risks.yml: .*{message}"):
        parse_risks(TEXT.replace(old, new), "risks.yml")


def test_lost_write_is_neither_written_nor_matched(tmp_path):
    lost = Risk(rule="limit.lost_writes", reason="rare", by="the owner")
    with pytest.raises(InputError, match="a lost write"):
        append_risks(tmp_path / NAME, [lost])
    assert not (tmp_path / NAME).exists()
    assert accepting([lost], lost.rule) is None


def test_entry_covers_its_subject_until_its_last_day():
    assert accepting([TAPE], TAPE.rule, "backup,east", day=LAST_DAY) == TAPE
    assert accepting([TAPE], TAPE.rule, "mail,east", day=LAST_DAY) is None
    assert accepting([TAPE], "one-ring", "backup", day=LAST_DAY) is None
    assert accepting([TAPE], TAPE.rule, "backup", day=NEXT_DAY) is None
    assert "until 2030-03-31" in why_not_accepted([TAPE], TAPE.rule, "backup", day=NEXT_DAY)


def test_bound_covers_only_a_measured_value_within_it():
    assert accepting([SLOW], SLOW.rule, "web", 120) == SLOW
    assert accepting([SLOW], SLOW.rule, "web", 120.1) is None
    assert accepting([SLOW], SLOW.rule, "web") is None
    assert why_not_accepted([SLOW], SLOW.rule, "web", 121).endswith("only up to 120")


def test_files_of_the_folder_and_of_its_project_count(tmp_path):
    cluster = tmp_path / "cluster"
    cluster.mkdir()
    append_risks(tmp_path / NAME, [SLOW])
    append_risks(cluster / NAME, [TAPE])
    assert risks_at(cluster) == [TAPE]
    (tmp_path / "pytest.ini").write_text("[pytest]\nrequired_plugins = quorate\n")
    assert risks_at(cluster / "cib.xml", cluster) == [TAPE, SLOW]
    assert risks_at(tmp_path) == [SLOW]


@pytest.mark.parametrize(
    "empty", ["[]", "# none yet [sic]\n[]  # really\n", "--- []\n", "---\n", "\n"]
)
def test_entries_are_added_to_a_file_without_any(tmp_path, empty):
    file = tmp_path / NAME
    file.write_text(empty)
    append_risks(file, [TAPE])
    assert read_risks(file) == [TAPE]
    assert file.read_text().count("#") >= empty.count("#")


@pytest.mark.parametrize("text", ["[{rule: one-ring, reason: r, by: Ann}]\n", f"{TEXT}...\n"])
def test_a_file_that_cannot_be_continued_stays_as_it_is(tmp_path, text):
    (file := tmp_path / NAME).write_text(text)
    with pytest.raises(InputError, match="no entry can be added at its end"):
        append_risks(file, [SLOW])
    assert file.read_text() == text


def test_adding_keeps_the_bytes_the_mode_and_the_link(tmp_path):
    old = TEXT.replace("the owner", "Jürgen Müller").encode("windows-1252")
    shared = tmp_path / "shared.yml"
    shared.write_bytes(old)
    shared.chmod(0o660)
    (tmp_path / NAME).symlink_to(shared)
    append_risks(tmp_path / NAME, [SLOW])
    assert shared.read_bytes().startswith(old)
    assert shared.stat().st_mode & 0o777 == 0o660
    assert [risk.by for risk in read_risks(shared)] == ["Jürgen Müller", "the owner"]
