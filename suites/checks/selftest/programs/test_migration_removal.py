"""The manual's blocks that change Pacemaker, as they are pasted, on a CIB in a file."""

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from lxml import etree
from quorate.fixtures.migration import manual

pytestmark = pytest.mark.programs
VM = '<primitive id="{}" class="ocf" provider="heartbeat" type="VirtualDomain"/>'
CIB = f"""<cib validate-with="pacemaker-3.0" epoch="1" num_updates="0" admin_epoch="0">
<configuration><crm_config/><nodes/>
<resources><group id="g">{VM.format("web")}</group>{VM.format("a")}{VM.format("b")}</resources>
<constraints>
  <rsc_order id="first" first="web" then="a" kind="Optional"/>
  <rsc_order id="other" first="a" then="b"/>
  <rsc_colocation id="with" rsc="a" with-rsc="web" score="-10"/>
  <rsc_location id="of-group" rsc="g" node="n" score="1"/>
  <rsc_order id="pair">
    <resource_set id="p1"><resource_ref id="a"/></resource_set>
    <resource_set id="p2"><resource_ref id="web"/></resource_set>
  </rsc_order>
  <rsc_colocation id="three" score="1"><resource_set id="set">
    <resource_ref id="a"/><resource_ref id="web"/><resource_ref id="b"/>
  </resource_set></rsc_colocation>
</constraints>
<tags><tag id="vms"><obj_ref id="web"/><obj_ref id="a"/></tag></tags>
</configuration><status/></cib>"""

FS = '<primitive id="fs" class="ocf" provider="heartbeat" type="Filesystem"/>'
CHAIN = f"""<cib validate-with="pacemaker-3.7" epoch="1" num_updates="0" admin_epoch="0"
have-quorum="1" dc-uuid="1"><configuration><crm_config><cluster_property_set id="options">
<nvpair id="stonith" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="alpha"/><node id="2" uname="bravo"/></nodes>
<resources>{FS}{VM.format("db")}{VM.format("web")}</resources>
<constraints>
  <rsc_colocation id="web-with-db" rsc="web" with-rsc="db" score="INFINITY"/>
  <rsc_colocation id="db-with-fs" rsc="db" with-rsc="fs" score="INFINITY"/>
</constraints></configuration><status/></cib>"""
NEW = f"""<configuration><resources>{VM.format("mail")}</resources><constraints>
<rsc_colocation id='mail-with-fs' score="INFINITY"><resource_set id="mail-set">
<resource_ref id="fs"/><resource_ref id="mail"/></resource_set></rsc_colocation>
</constraints></configuration>"""
META = "crm_resource --meta -r {} -p {} -v {}"
REMOVE, HAND_OVER = "Remove from Pacemaker", "Hand over to Pacemaker"
FILE = Path("cib.xml")


@pytest.fixture(autouse=True)
def node(tmp_path, monkeypatch):
    """Its ssh prints the file `old-vms`, or fails."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PATH", f"{tmp_path}:{manual.SCRIPT.parent}:{os.environ['PATH']}:/usr/sbin")
    monkeypatch.setenv("CIB_file", str(FILE.absolute()))
    Path("ssh").write_text("#!/bin/sh\ncat old-vms || exit 255")
    Path("ssh").chmod(0o755)


def start(cib=CHAIN, change="true"):
    FILE.write_text(cib)
    act = f"crm_simulate -x {FILE} -S -O {FILE} --node-up alpha --node-up bravo"
    subprocess.run(["sh", "-ec", f"{change}; {act}"], check=True, capture_output=True)


def paste(heading, vm, variables=""):
    """Return the status and the errors of a block. The shell must outlive it."""
    typed = f"OLD=old VM={vm} {variables}\n{manual.steps()[heading]}echo status $?\n"
    shell = ["bash", "--norc", "--noediting", "-i", "+o", "history"]
    options = {"capture_output": True, "text": True, "start_new_session": True}
    done = subprocess.run(shell, input=typed, check=True, **options)
    return int(re.findall(r"status (\d+)", done.stdout)[0]), done.stderr


def refusal(heading, vm, variables=""):
    before = FILE.read_bytes()
    status, errors = paste(heading, vm, variables)
    assert status != 0
    assert FILE.read_bytes() == before
    return errors


def ids():
    return " ".join(etree.parse(FILE).xpath("configuration//@id"))


def test_all_that_names_the_vm_goes_and_the_rest_stays():
    FILE.write_text(CIB)
    assert paste(REMOVE, "web")[0] == 0
    assert ids() == "a b other three set a b vms a"


def defined(**names):
    """Return the CIB in which each of these resources has a definition with a name."""
    cib = CIB
    for resource, name in names.items():
        file = Path(f"{resource}.xml").absolute()
        file.write_text(f"<domain><name>{name}</name></domain>")
        config = f'<nvpair id="{resource}-config" name="config" value="{file}"/>'
        settings = f'><instance_attributes id="{resource}-set">{config}</instance_attributes>'
        cib = cib.replace(VM.format(resource), f"{VM.format(resource)[:-2]}{settings}</primitive>")
    return cib


@pytest.mark.parametrize("name", ["www", "web"])
def test_a_vm_is_found_by_its_name_in_libvirt_or_by_its_id(name):
    FILE.write_text(defined(web="www", a="<"))
    assert paste(REMOVE, name)[0] == 0
    assert ids() == "a a-set a-config b other three set a b vms a"


def test_of_two_resources_with_one_definition_only_an_id_removes_one():
    FILE.write_text(defined(web="www", a="www", b="web"))
    assert "the resources web and a both define www" in refusal(REMOVE, "www")
    assert paste(REMOVE, "web")[0] == 0
    assert ids().startswith("a a-set a-config b b-set")


@pytest.mark.parametrize(
    "setting", ["db target-role Stopped", "web target-role Stopped", "web maintenance true"]
)
def test_a_chain_is_not_broken_while_it_rests(setting):
    start(change=META.format(*setting.split()))
    assert "needs db (the constraint web-with-db)" in refusal(REMOVE, "db")


def test_the_middle_of_a_chain_is_refused_as_the_manual_shows():
    start()
    (line,) = re.findall("quorate-migrate: .*", refusal(REMOVE, "db"))
    assert line in " ".join(manual.PAGE.read_text().split())
    start(CHAIN.replace('with-rsc="db"', 'with-rsc="fs"'))
    dry_run = ["quorate-migrate", "remove", "db", "--dry-run"]
    assert subprocess.run(dry_run, capture_output=True, check=False).returncode == 0


def test_without_an_answer_nothing_is_removed():
    start()
    shutil.copy("ssh", "crm_simulate")
    assert "cannot tell what runs where without web" in refusal(REMOVE, "web")


@pytest.mark.parametrize("old_host_answers", [True, False])
def test_a_new_vm_is_handed_over(old_host_answers):
    start()
    Path("mail-cib.xml").write_text(NEW)
    if old_host_answers:
        Path("old-vms").write_text("dns\nmail2\n")
    assert paste(HAND_OVER, "mail", "" if old_host_answers else "IS_OFF=mail")[0] == 0
    assert "web mail web-with-db db-with-fs mail-with-fs" in ids()


@pytest.mark.parametrize("variables", ["", "IS_OFF=db"], ids=["unset", "of the last VM"])
def test_no_vm_is_handed_over_while_its_old_host_cannot_be_asked(variables):
    start()
    Path("mail-cib.xml").write_text(NEW)
    Path("ssh").write_text("#!/bin/sh\necho 'Permission denied (publickey).' >&2; exit 255")
    errors = refusal(HAND_OVER, "mail", variables)
    assert "Permission denied (publickey).\nmail may still run on old" in errors


def test_nobody_can_vouch_for_a_vm_that_is_seen_running():
    start()
    Path("mail-cib.xml").write_text(NEW)
    Path("old-vms").write_text("mail\n")
    assert "It still runs on old" in refusal(HAND_OVER, "mail", "IS_OFF=mail")


@pytest.mark.parametrize(
    ("text", "old_vms", "reason"),
    [
        (NEW.replace("mail-with-fs", "db-with-fs"), "", "Pacemaker has these ids"),
        (NEW, "dns\nmail\n", "It still runs on old"),
        (None, "", "No such file"),
    ],
    ids=["id-in-use", "runs-there", "no-file"],
)
def test_a_hand_over_that_would_do_harm_is_refused(text, old_vms, reason):
    start()
    Path("old-vms").write_text(old_vms)
    if text:
        Path("mail-cib.xml").write_text(text)
    assert reason in refusal(HAND_OVER, "mail")


@pytest.mark.parametrize("heading", manual.steps())
def test_a_block_does_nothing_without_its_variables(heading):
    FILE.write_text(CHAIN)
    assert re.search("set the variable|No such file", refusal(heading, "'' OLD="))
