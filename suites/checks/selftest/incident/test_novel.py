"""What was new just before an effect is listed, whichever program has logged it."""

import pytest
from lxml import html
from quorate.incident.explain import explain
from quorate.incident.read import periods
from quorate.report.incident_data import explanation_data
from quorate.report.incidents import terminal_lines, write_incidents

from suites.checks.selftest.incident.logs import log

ROUTINE = "".join(
    f"{at_s} a {program}: probe {at_s % 977:x} of the {program} failed\n"
    for at_s in range(-7200, 0, 20)
    for program in ("agent", "poller", "sensor", "backup", "mailer", "relay")
)
RARE = "-40 a patcher: unloading the driver <b>now</b>, password=hunter22\n"
LOSS = "0 b -controld: notice: Node a state is now lost\n"


def found_in(folder, story, **more):
    lines = sorted(story.splitlines(keepends=True), key=lambda line: int(line.split()[0]))
    (folder / "messages").write_text(log("".join(lines), **more))
    return explain([folder])


def listed(found):
    return [
        line["quote"] for line in explanation_data(found)["incidents"][0]["chains"][0]["new_before"]
    ]


@pytest.mark.parametrize("small", [2**22, 0])
def test_a_rare_line_without_a_word_for_trouble_beats_complaints_that_always_come(
    tmp_path, monkeypatch, small
):
    monkeypatch.setattr(periods, "SMALL", small)
    (quote,) = listed(found_in(tmp_path, ROUTINE + RARE + LOSS))
    assert "unloading the driver" in quote
    assert "hunter22" not in quote


def test_of_rare_lines_the_nearest_five_count_and_none_from_afterwards(tmp_path):
    words = {-3000: "old", -500: "far", 9: "later"} | {-n: "x" * n for n in range(1, 6)}
    story = "".join(f"{at_s} a {word}: says so\n" for at_s, word in words.items())
    assert [q.split()[4] for q in listed(found_in(tmp_path, story + LOSS))] == [
        f"{'x' * n}[9]:" for n in range(5, 0, -1)
    ]


def test_a_flood_just_before_is_one_new_line(tmp_path):
    flood = "".join(f"{-n // 10} a kernel: ring {n} is full\n" for n in range(10, 900))
    assert len(listed(found_in(tmp_path, ROUTINE + flood + LOSS))) == 1


def test_a_line_that_comes_with_each_of_many_incidents_is_still_new(tmp_path):
    story = "".join(
        f"{at_s - 9} a patcher: unloading\n{at_s} b -controld: notice: Node a state is now lost\n"
        for at_s in range(0, 40000, 4000)
    )
    assert "unloading" in listed(found_in(tmp_path, story))[0]


@pytest.mark.parametrize("story", [RARE, RARE + LOSS])
def test_terminal_page_and_json_have_the_line_with_and_without_an_incident(tmp_path, story):
    found = found_in(tmp_path, ROUTINE + story)
    write_incidents(found, page := tmp_path / "page.html")
    for told in (
        "\n".join(terminal_lines(found)),
        html.parse(page).xpath("string()"),
        str(explanation_data(found)),
    ):
        assert "unloading the driver <b>now</b>" in told
        assert "poller" not in told


def test_a_lone_error_is_quoted_once_below_its_cause(tmp_path):
    found = found_in(tmp_path, "0 a lvm(data): ERROR: the group is gone\n")
    assert "\n".join(terminal_lines(found)).count("the group is gone") == 2


def test_kernel_lines_with_only_a_time_of_day_keep_their_distances(tmp_path):
    story = """-9000 a kernel: igb 0000:03:00.0 eth2: Detected Tx Unit Hang
0 a kernel: drbd mail b: PingAck did not arrive in time.
0 a kernel: drbd mail b: conn( Connected -> NetworkFailure )
"""
    for form in ("%T kernel: {text}", "%T {text}"):
        told = "\n".join(terminal_lines(found_in(tmp_path, story, form=form)))
        assert "lost the connection of mail" in told
        assert 'reported "igb' not in told
