"""What stands around a configuration, or lies beside it, is not taken for a part of it."""

import shutil

import pytest
from quorate.site.check.check import clusters
from quorate.site.read.files import find

from suites.checks.selftest.site.example import EXAMPLE
from suites.checks.selftest.site.read.reading import site_of

SCRIPT = "pcs resource create a Dummy\npcs resource create b Dummy\npcs constraint order a then b\n"
PARTS = {file.name: file.read_text() for file in EXAMPLE.glob("*.*")} | {"script": SCRIPT}
AROUND = {
    "mail": "hi,\n\nnode west doesn't come back. we have this:\n{}order of it is fine, i think\n",
    "log": "{}Jan  3 10:00:01 west crmd[7]: error: call=4 {{\n[ 12.5] drbd0: can't open\n",
    "markdown": "# Notes\n\n1. *copy* it\n\n```text\n{}```\n- l'autre\n\n![x](a.png?b=c)\n",
    "german": "hallo zusammen,\n\n{}\nviele gr\u00fc\u00dfe\n",
    "state": "{}\nr0 role:Primary\n  disk:UpToDate\n",
}


def content(site):
    assert site.unread == []
    drbd = [source.text.split() for source in site.files.of("drbd", "corosync")]
    words = [[word for word in text if word not in ("#", "Notes")] for text in drbd]
    return [*site.cib.by_id], words, [guest.name for guest in site.definitions]


@pytest.mark.parametrize("around", AROUND)
@pytest.mark.parametrize("part", sorted(PARTS))
def test_text_around_a_part_changes_nothing(tmp_path, around, part):
    plain = content(site_of(tmp_path, PARTS[part]))
    assert content(site_of(tmp_path, AROUND[around].format(PARTS[part]))) == plain


def test_a_typing_error_is_not_taken_for_a_sentence(tmp_path):
    site = site_of(tmp_path, "primitive a Dummy\n\nprimitiv b Dummy\n\nthanks\n")
    assert [remark.place.line for remark in site.unread] == [3]


@pytest.mark.parametrize("form", ["**Step:** `{}`\n", "- name: a step\n  command: >\n    {}\n"])
def test_commands_in_backticks_and_folded_blocks_are_read(tmp_path, form):
    text = "".join(map(form.format, SCRIPT.splitlines()))
    text = text.replace(" then", "\n    then") if ">" in form else text
    assert content(site_of(tmp_path, text)) == content(site_of(tmp_path, SCRIPT))


def test_an_order_with_a_score_is_named_as_refused(tmp_path):
    site = site_of(tmp_path, SCRIPT.replace("then b", "then b INFINITY"))
    assert "the cluster has no such order" in site.unread[0].text


@pytest.mark.parametrize("mark", ["sos_commands/host/uptime", "collector"])
@pytest.mark.parametrize("packed", [False, True])
def test_of_a_report_only_the_known_places_are_read(tmp_path, mark, packed):
    path = tmp_path / "report"
    for name, text in {mark: "", "a/setup.sh": SCRIPT, "a/drbd.d/r": PARTS["drbd.res"]}.items():
        (path / name).parent.mkdir(parents=True, exist_ok=True)
        (path / name).write_text(text)
    files = find(path / shutil.make_archive(path, "tar", path) if packed else path)
    assert ([source.kind for source in files.sources], files.damaged) == (["drbd"], [])


def test_a_profile_of_lvm_is_no_file_of_drbd(tmp_path):
    assert site_of(tmp_path, 'global {\n # sizes\n units = "h"\n}\n').files.sources == []


@pytest.mark.parametrize("text", ["ha_cluster_sbd_enabled: true", "- shell: pcs property set a=b"])
def test_ansible_instead_of_pacemakers_configuration_is_not_read(tmp_path, text):
    shutil.copytree(EXAMPLE, tmp_path, dirs_exist_ok=True)
    (tmp_path / "all.yml").write_text(text)
    assert clusters([tmp_path])[0].damaged == []
    (tmp_path / "crm.txt").unlink()
    assert "all.yml: files of Ansible are not read" in clusters([tmp_path])[0].damaged[0]
