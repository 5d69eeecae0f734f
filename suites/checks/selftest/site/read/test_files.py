"""Which files are read, which are joined, and which forbid a pass."""

import pytest

from suites.checks.selftest.site.example import EXAMPLE
from suites.checks.selftest.site.read.reading import meaning, site_of

TEXTS = {one.name: one.read_text() for one in sorted(EXAMPLE.glob("*.*"))}
COROSYNC = TEXTS["corosync.conf"]
CIB = """<cib><configuration><crm_config/><nodes><node id="1" uname="east"/></nodes><resources>
<primitive id="a" class="lsb" type="a"/></resources><constraints/></configuration></cib>"""


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("cib.xml", ""),
        ("cib.xml", "\0\0\0"),
        ("cib.xml", CIB[:90]),
        ("cib.xml", "<cib><configuration><nodes/></configuration></cib>"),
        ("crm.txt", "Permission denied"),
        ("out", "Error: unable to get cib"),
        ("out", "Cluster Name: shop\nCorosync Nodes:\n east west"),
        ("out", "Cluster Properties:\n stonith-\0\0\0"),
        ("cib.xml.gz", "not packed"),
        ("pcs-config.txt", "Cluster name: shop\nStack: corosync"),
        ("r0.res", "\n"),
        ("web.xml", ""),
    ],
)
def test_a_part_without_its_content_is_no_pass(tmp_path, quorate, name, text):
    site_of(tmp_path, COROSYNC, **{name: text})
    done = quorate("check", tmp_path)
    assert (done.code, name in "".join(done.out.splitlines()[:4])) == (1, True)


@pytest.mark.parametrize(
    "text",
    [
        "cs_clone { 'disks':\n  primitive => 'disk',\n}",
        "server {\n  location / {\n  }\n}",
        "Cluster name: shop\nNode Attributes:\n  * Node: east:",
        "order more disks from the shop: today",
    ],
)
def test_a_foreign_file_is_skipped(tmp_path, text):
    files = site_of(tmp_path, text).files
    assert (files.sources, files.damaged) == ([], [])


@pytest.mark.parametrize("before", ["root@east:~# cat {}", "And this is my {}:", "==> {} <=="])
def test_one_paste_may_hold_all_files(tmp_path, before):
    text = "".join(f"{before.format(name)}\n{text}" for name, text in TEXTS.items())
    site = site_of(tmp_path / "one", text)
    assert meaning(site) == meaning(site_of(tmp_path / "apart", **TEXTS))
    assert (site.corosync.rings, len(site.definitions)) == (2, 1)
    assert text.splitlines()[site.drbds[0].place.line - 1] == "resource mail {"


def test_parts_of_any_form_change_a_cib(tmp_path):
    location = '<rsc_location id="near" rsc="a" node="east" score="5"/>'
    later, earlier = (
        "pcs resource meta b priority=3",
        "primitive b Dummy\nmodgroup g add b before a",
    )
    site = site_of(tmp_path, later, earlier, location, "group g a\nclone c g", CIB)
    assert (meaning(site)["groups"], len(site.cibs), site.cib.whole) == ({"g": ["b", "a"]}, 1, True)
    assert site.cib.resources["b"].meta["priority"].place.file.endswith("part0")
    assert site.cib.at(site.cib.by_id["near"]).file.endswith("part2")


def test_a_command_of_pcs_changes_corosync_conf(tmp_path):
    site = site_of(tmp_path, COROSYNC, "pcs quorum device add model net host=q algorithm=lms")
    assert (site.votes, site.corosync.two_node, site.corosync.rings) == (3, False, 2)


def test_a_file_that_a_script_writes_is_read(tmp_path):
    text = "P=A\ncat >r0.res <<EOF\nresource r0 {\n protocol $P;\n}\nEOF\npcs property set a=b"
    protocol = site_of(tmp_path, text).drbds[0]["protocol"]
    assert (protocol.value, protocol.place.line) == ("A", 4)


@pytest.mark.parametrize("others", [[], [TEXTS["drbd.res"]]], ids=["alone", "beside"])
@pytest.mark.parametrize("form", ["net {{\n {}\n}}", "I have set:\n{}"])
def test_loose_lines_of_drbd_are_judged(tmp_path, quorate, form, others):
    site_of(tmp_path, form.format("after-sb-0pri discard-younger-primary;"), *others)
    out = quorate("check", tmp_path).out
    assert ("split-brain-discards" in out, "drbd-syntax-error" in out) == (True, False)
