"""The folder of `--fixes`: it has no secret and no disk image, and its diff applies."""

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from quorate.site.check.compare import both_sides
from quorate.site.collect.collect import save_visits
from quorate.site.fixes.folder import Edit
from quorate.site.fixes.xml_copy import in_xml
from quorate.site.read.files import find

from suites.checks.selftest.fixes.test_command import files_in, texts_of
from suites.checks.selftest.site.collected import visits
from suites.checks.selftest.site.example import edited, found

pytestmark = pytest.mark.programs
SLOW_PEER = "drbd.res | ko-count 3; | ko-count 9; # as in the old cluster"


@pytest.fixture(autouse=True)
def _in_tmp_path(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def patch(folder):
    command = ["patch", "--binary", "--fuzz=0", "-sp1", "-i", "../new/fixes/changes.diff"]
    return subprocess.run(command, cwd=folder, check=False, capture_output=True).returncode


def test_no_output_has_a_secret_and_a_comparison_sees_only_the_fixes(quorate):
    secrets = "hexadecimal_kg=aa11hunter password=hunter2 vendor_word='two hunters'"
    cluster = edited(
        Path("cluster"),
        f"crm.txt | plug=1 | plug=1 {secrets}",
        "crm.txt | stonith-max-attempts=INFINITY | site-word=hunter4 # or hunter5",
        'drbd.res | ko-count 3; | shared-secret "hunter6"; ko-count 9; # was hunter7',
    )
    (cluster / "id_ed25519").write_text("hunter8")
    done = quorate("check", cluster, "--fixes=new", "--page=page.html", "--sarif=sarif.json")
    written = [*files_in(Path("new")).values(), *map(Path.read_bytes, Path().glob("*.*"))]
    assert re.findall(rb".*hunter.*", b"\n".join([*written, done.out.encode()])) == []
    assert "rejects its hunk" in Path("new/fixes/changes.diff").read_text()
    assert patch(shutil.copytree(cluster, "patched")) == 1
    assert found(Path("new")) == set()

    with Path("new/crm.txt").open("a") as file:
        file.write("property mine=1\n")
    new, old = both_sides([Path("new")], [cluster])
    assert "****" not in "".join(texts_of(new).values())
    assert secrets in texts_of(new)[Path("crm.txt")]
    assert texts_of(new)[Path("crm.txt")].endswith("property mine=1\n")
    assert [*new.digests.values()] == [*old.digests.values()]


def test_a_script_is_masked_also_in_its_variables_and_quoted_words(quorate):
    Path("setup.sh").write_text(
        "#!/bin/sh\nKG=aa11hunter\npcs cluster setup two east west\n"
        "pcs stonith create power fence_apc ip=192.0.2.1 pcmk_host_list=east hexadecimal_kg=$KG "
        "'vendor=two hunters' \"password=three hunters\"\n"
        "crm_resource -r power -p magic -v hunter4\n"
    )
    quorate("check", "setup.sh", "--fixes=new")
    assert "crm_resource -r power -p magic -v ****" in Path("new/setup.sh").read_text()
    assert b"hunter" not in b"".join(files_in(Path("new")).values())


def test_a_disk_image_is_named_and_not_copied(quorate):
    cluster = edited(Path("cluster"), SLOW_PEER)
    (cluster / "mail.qcow2").touch()
    os.truncate(cluster / "mail.qcow2", 2**32)
    quorate("check", cluster, "--fixes=new")
    assert not Path("new/mail.qcow2").exists()
    assert find(Path("new")).skipped["`--fixes` has not copied them"] == ["new/mail.qcow2"]


@pytest.mark.parametrize("end", [b"\n", b"\r\n"])
def test_the_diff_has_only_the_changed_lines_and_applies(quorate, end):
    cluster = Path("cluster")
    mistakes = (
        "*/etc/drbd.d/web.res | ko-count 3; | ko-count 9; # as before",
        'alpha/cib.xml | attempts" value="INFINITY" | attempts" value="10"',
    )
    save_visits(visits(*mistakes), cluster)
    for file in (cluster / "alpha/cib.xml", *cluster.glob("*/etc/drbd.d/web.res")):
        file.write_bytes(file.read_bytes().replace(b"\n", end))
    quorate("check", cluster, "--fixes=new")
    removed = re.findall(rb"(?m)^-[^-].*", Path("new/fixes/changes.diff").read_bytes())
    assert len(removed) == 1 + len([*cluster.glob("*/etc/drbd.d/web.res")])
    assert patch(cluster) == 0
    assert (cluster / "alpha/cib.xml").read_bytes() == Path("new/alpha/cib.xml").read_bytes()
    drbd = (cluster / "alpha/etc/drbd.d/web.res").read_bytes()
    assert b"ko-count 3; # as before" + end in drbd


def test_an_edit_of_xml_keeps_the_spelling_of_all_else():
    cib = (
        "<cib><!-- J\udcfcrgen -->\r\n<configuration><crm_config>\n"
        "<cluster_property_set id = 'set'>\r\n"
        "  <nvpair id='a' name='a'\r\n    value='&#49;>' />\r\n"
        "  <nvpair id='b'  name='stonith-max-attempts' value='10' />\r\n"
        "</cluster_property_set></crm_config><nodes></nodes></configuration></cib>\r\n"
    )
    edit = Edit("property", "", "stonith-max-attempts", "10", "INFINITY")
    assert in_xml(cib, edit) == cib.replace("'10'", '"INFINITY"')


@pytest.mark.parametrize("name", ["fixes/steps.md", "fixes/steps.txt", "fixes/changes.diff"])
@pytest.mark.parametrize("is_of_last_release", [False, True])
def test_a_note_among_the_fixes_is_not_deleted(quorate, name, is_of_last_release):
    cluster = edited(Path("cluster"), SLOW_PEER)
    for _ in range(2):  # the second call replaces the first one's folder
        assert quorate("check", cluster, "--fixes=new").code == 0
        if is_of_last_release:
            Path("new/fixes/quorate-contents.json").unlink()
            for file in Path("new").rglob("*"):
                os.utime(file, (1e9, 1e9))
    with Path("new", name).open("a") as file:
        file.write("step 1 done\n")
    quorate("check", cluster, "--fixes=new").refuses("it has files or edits of yours")
    assert Path("new", name).read_text().endswith("step 1 done\n")


def test_a_folder_may_be_named_in_latin_1(quorate):
    cluster = edited(Path(os.fsdecode(b"b\xfcro")), SLOW_PEER)
    assert quorate("check", cluster, "--fixes=new", "--page=page.html", "--sarif=s.json").code == 0
    assert "ko-count" in Path("new/fixes/steps.md").read_text()
