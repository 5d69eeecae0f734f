"""One cluster in each layout of pcs, as people save, cut and damage it."""

import re
from pathlib import Path
from random import Random
from textwrap import fill, indent

import pytest
from quorate.site.rules.catalogue import RULES

from suites.checks.selftest.site.read.reading import meaning, site_of

TEXTS = {one.stem: one.read_text() for one in sorted(Path(__file__).parent.glob("layouts/*"))}
VERSIONS = ("0.9", "0.10", "0.12")
SAVED = {
    "as it is": str,
    "windows": lambda text: "\ufeff" + text.replace("\n", " \r\n"),
    "quoted": lambda text: indent(text, "> "),
    "forum": lambda text: f"Hi all,\nThis is what I have:\n```\n{text}```\nAny idea?\n",
    "terminal": lambda text: f"[root@east ~]# pcs config\n{text}[root@east ~]# ",
    "blog": lambda text: re.sub('"(.*)"', "\u201c\\1\u201d", text).replace(" --", " \u2013"),
}


@pytest.fixture
def wanted(tmp_path):
    return meaning(site_of(tmp_path / "wanted", TEXTS["commands"]))


@pytest.mark.parametrize("saved", SAVED)
@pytest.mark.parametrize("form", TEXTS)
def test_each_layout_means_the_same(tmp_path, wanted, form, saved):
    site = site_of(tmp_path / "site", SAVED[saved](TEXTS[form]))
    assert meaning(site) == wanted
    assert (site.cib.whole, site.votes, site.corosync.two_node) == (True, 3, False)


@pytest.mark.parametrize("width", [48, 60, 72])
@pytest.mark.parametrize("form", VERSIONS)
def test_a_mail_may_break_the_lines(tmp_path, wanted, form, width):
    text = "\n".join(fill(line, width) for line in TEXTS[form].split("\n"))
    assert meaning(site_of(tmp_path / "site", text)) == wanted


@pytest.mark.parametrize("form", VERSIONS)
def test_the_parts_are_joined_and_keep_their_lines(tmp_path, wanted, form):
    parts = re.split(r"(?m)^(?=Stonith|Location|Resources Def|Cluster Prop|Quorum)", TEXTS[form])
    site = site_of(tmp_path / "site", *parts[::-1])
    assert (meaning(site), site.cib.whole, site.votes) == (wanted, True, 3)
    assert site.options["no-quorum-policy"].place == (f"{tmp_path}/site/part1", 2)


def test_a_part_alone_is_not_taken_for_the_whole(tmp_path):
    site = site_of(tmp_path, TEXTS["0.12"].partition("Level 1: power")[2])
    assert (site.unread, site.cib.whole, len(site.cib.find("constraints/*"))) == ([], False, 5)


def test_a_text_and_its_script_differ_only_where_they_contradict(tmp_path):
    same = site_of(tmp_path, TEXTS["0.12"], TEXTS["commands"])
    assert RULES["files-differ"].remarks(same) == ()
    other = site_of(tmp_path, TEXTS["0.12"], TEXTS["commands"].replace("hunter2", "hunter3"))
    [remark] = RULES["files-differ"].remarks(other)
    assert "another `power password`" in remark.text


@pytest.mark.parametrize("form", VERSIONS)
def test_a_foreign_line_is_named_wherever_it_is(tmp_path, form):
    lines = TEXTS[form].splitlines()
    for number in range(1, len(lines) + 1):
        text = "\n".join([*lines[:number], "  Novelty: hunter2!", *lines[number:]])
        assert [one.place.line for one in site_of(tmp_path, text).unread] == [number + 1]


@pytest.mark.parametrize("form", TEXTS)
def test_no_damage_breaks_the_reader_or_shows_a_secret(tmp_path, form):
    random = Random(form)
    for _ in range(60):
        pieces = re.split(r"(\W)", TEXTS[form])
        for at in random.sample(range(len(pieces)), 12):
            pieces[at] = random.choice(["", *"\n\"'()=$\\\x01", random.choice(pieces[:40])])
        assert "hunter2" not in str(site_of(tmp_path, "".join(pieces)).unread)


def test_parts_between_sentences_and_locations_by_resource(tmp_path):
    text = """
        Location Constraints:
          Resource: web
            Avoids:
              node 'west' with score 50
        And these are my options:
        Cluster Properties:
         stonith-enabled: false
    """
    found = meaning(site_of(tmp_path, text))
    assert found["constraints/*"][0][1] == [("node", "west"), ("rsc", "web"), ("score", "-50")]
    assert found["options"] == {"stonith-enabled": "false"}
