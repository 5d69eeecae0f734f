"""`quorate check --fixes` as an administrator types it."""

import json
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from lxml import html
from quorate.site.collect.collect import save_visits
from quorate.site.fixes import folder
from quorate.site.fixes.unmasking import unmasked
from quorate.site.read.files import find
from quorate.site.site import Site

from suites.checks.selftest.fixes.node import Node
from suites.checks.selftest.manual import assert_is_excerpt, sample
from suites.checks.selftest.site.collected import visits
from suites.checks.selftest.site.example import OF_THE_OLD_LAB, edited, found

pytestmark = pytest.mark.programs
MISTAKES = (
    "crm.txt | stonith-max-attempts=INFINITY | startup-fencing=false",
    "crm.txt | plug=1 | plug=1 password=hunter2",
    'drbd.res | ko-count 3; | shared-secret "hunter3";',
    "corosync.conf | ring1_addr | # ring1_addr",
)
PLAIN = {"fencing-gives-up", "slow-peer-holds-writes", "handler-misreads-cib"}


@pytest.fixture
def cluster(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    return edited(Path("cluster"), *MISTAKES)


def rules(fixes):
    return {one.rule for one in fixes}


def files_in(path):
    return {f.relative_to(path): f.read_bytes() for f in path.rglob("*") if f.is_file()}


def texts_of(files):
    return {Path(source.name).relative_to(files.name): source.text for source in files.sources}


def test_it_writes_the_plain_fixes_and_lists_the_others(cluster, quorate):
    before = files_in(cluster)
    out = quorate("check", "cluster", "--fixes", "new").out
    written = folder.read(Path("new"))

    assert files_in(cluster) == before
    assert rules(written.fixes) == PLAIN
    assert {rule for rule, _ in found(Path("new"))} == {"startup-fencing-off", "one-ring"}
    kinds = {one.rule: one.kind for one in written.left}
    assert (kinds["startup-fencing-off"], kinds["one-ring"]) == ("choice", "by hand")
    assert_is_excerpt(sample("fixes"), out)
    shown = b"".join(files_in(Path("new")).values()).decode() + out
    assert "hunter" not in shown

    shutil.copytree("cluster", "patched")
    subprocess.run(["patch", "-sp1", "-i", "../new/fixes/changes.diff"], cwd="patched", check=True)
    copy = unmasked(find(Path("new")), find(cluster), [cluster])
    assert texts_of(copy) == texts_of(find(Path("patched")))
    assert not [name for name in find(Path("new")).digests if "fixes" in name]


def test_the_page_of_steps_can_be_pasted_and_stops_at_a_third_value(cluster, quorate, tmp_path):
    quorate("check", "cluster", "--fixes", "home", "--choose", "all")
    assert rules(folder.read(Path("home")).left) == {"one-ring"}
    steps, undo = Path("home/fixes/steps.md").read_text().split("\n## Undo\n")
    node = Node(Site(find(cluster)), cluster.resolve(), tmp_path / "home")
    before = node.state()

    def paste(part):
        blocks = re.findall(r"(?s)```sh\n(.*?)```", part)
        return [node.shell(block) for block in blocks]

    assert [done.stderr for done in paste(steps) if done.returncode] == []
    assert "drbdadm adjust mail" in node.calls
    assert (node.root / "usr/local/sbin/fence-peer").stat().st_mode & 0o777 == 0o755
    assert (node.root / "sys/kernel/mm/transparent_hugepage/enabled").read_text() == "madvise\n"
    assert [done.stderr for done in paste(undo) if done.returncode] == []
    assert node.state() == before
    assert (node.root / "sys/kernel/mm/transparent_hugepage/enabled").read_text() == "always\n"

    drbd = cluster / "drbd.res"
    drbd.write_text(drbd.read_text().replace("protocol C;", "protocol C; ko-count 5;"))
    node.shell("drbdadm start-all")
    node.put("usr/local/sbin/fence-peer", "#!/bin/sh\n").chmod(0o755)
    done = node.shell(re.search(r"(?s)```sh\n([^`]*ko-count[^`]*)```", steps)[1])
    assert (done.returncode, "is neither unset nor 3" in done.stderr) == (1, True)
    assert "ko-count 5;" in drbd.read_text()


def test_sarif_json_and_the_page_have_the_same_fix(cluster, quorate):
    out = quorate("check", cluster, "--json", "--sarif=out.sarif", "--page=out.html").out
    [data] = json.loads(out)["clusters"]
    [fix] = [one for one in data["fixes"] if one["rule"] == "slow-peer-holds-writes"]
    assert (fix["class"], [(e["name"], e["new"]) for e in fix["edits"]]) == (
        "plain",
        [("ko-count", "3")],
    )

    results = json.loads(Path("out.sarif").read_text())["runs"][0]["results"]
    [result] = [one for one in results if one["ruleId"] == fix["rule"]]
    [change] = result["fixes"][0]["artifactChanges"]
    [piece] = change["replacements"]
    text, at = (
        Path(change["artifactLocation"]["uri"]).read_text(),
        piece["deletedRegion"]["charOffset"],
    )
    new = text[:at] + piece["insertedContent"]["text"] + text[at:]
    assert "ping-int 2;\n        ko-count 3;\n    }" in new

    page = html.parse("out.html")
    assert page.xpath("//h2/text()")[0] == "Findings, the most urgent first"
    assert "name no version" in page.xpath("string(//h2[1]/following-sibling::ul[1])")
    advice = "write ko-count 3; in net of DRBD's resource mail in drbd.res. When all have it"
    assert advice in " ".join(page.xpath("string()").split())


def test_it_overwrites_only_what_it_has_written(cluster, quorate):
    quorate("check", cluster, "--fixes", cluster / "new").refuses("overlaps with cluster")
    quorate("check", "cluster", "--choose", "all").refuses("--choose needs --fixes")
    quorate("check", "cluster", "--fixes=new", "--choose=one-ring").refuses("only you can fix")
    assert not Path("new").exists()
    quorate("check", "cluster", "--fixes", "new")
    quorate("check", "cluster", "--fixes", "new", "--choose", "startup-fencing-off")
    assert rules(folder.read(Path("new")).fixes) == {*PLAIN, "startup-fencing-off"}
    Path("new/crm.txt").write_text("property mine=1\n")
    quorate("check", "cluster", "--fixes", "new").refuses("edits of yours")
    assert Path("new/crm.txt").read_text() == "property mine=1\n"


def test_collected_files_are_fixed_as_collect_would_show_them_afterwards(tmp_path, quorate):
    mistakes = (
        "*/etc/drbd.d/web.res | ko-count 3; | ko-count 9;",
        "bravo/systemctl_show.txt | -900 | 0",
        "bravo/handlers/fence-peer | , revision | , revision 4.\\n#",
    )
    save_visits(visits(*mistakes), tmp_path / "cluster")
    done = quorate("check", tmp_path / "cluster", "--fixes", tmp_path / "new", "--fail-on=warning")
    fixes = {one.rule: one for one in folder.read(tmp_path / "new").fixes}
    assert fixes.keys() >= {"slow-peer-holds-writes", "corosync-killable", "wrapper-outdated"}
    assert {edit.nodes for edit in fixes["wrapper-outdated"].edits} == {("bravo",)}
    left = {rule for rule, _ in found(tmp_path / "new")}
    assert (done.code, left) == (0, OF_THE_OLD_LAB), done.out


def as_archive(cluster):
    return shutil.make_archive("cluster", "gztar", cluster)


def as_script_of_pcs(cluster):
    shutil.rmtree(cluster)
    Path("setup.sh").write_text(
        "pcs cluster setup two east west\n"
        "pcs stonith create power fence_apc ip=192.0.2.1 'pcmk_host_map=east:1;west:2'\n"
        "pcs resource create data Filesystem device=/dev/sdb directory=/d fstype=xfs "
        "op stop timeout=5s\n"
    )
    return "setup.sh"


def as_one_file(cluster):
    return cluster / "drbd.res"


@pytest.mark.parametrize(
    ("form", "rule"),
    [
        (as_archive, "slow-peer-holds-writes"),
        (as_one_file, "slow-peer-holds-writes"),
        (as_script_of_pcs, "timeout-short"),
    ],
)
def test_other_forms_of_the_files_get_a_copy_too(cluster, quorate, form, rule):
    done = quorate("check", form(cluster), "--fixes", "new")
    assert rule in rules(folder.read(Path("new")).fixes), done.out
    assert rule not in {name for name, _ in found(Path("new"))}
