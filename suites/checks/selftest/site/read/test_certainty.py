"""Scripts, mails and documents: what is certain is read, and the rest is named, but no error."""

import pytest
from lxml import etree
from quorate.errors import InputError
from quorate.site.check.check import check, clusters
from quorate.site.rules.catalogue import RULES

from suites.checks.selftest.site.example import EXAMPLE
from suites.checks.selftest.site.read.reading import meaning, site_of

CREATE = "pcs resource create a Dummy"
CRM = (EXAMPLE / "crm.txt").read_text()
WRITES = """#!/bin/sh\nNAME=%s\ncat >/etc/drbd.d/$NAME.res <<EOF\nresource ${NAME}\n{
device /dev/drbd1; disk /dev/g/$NAME; meta-disk internal;
on east { address 192.0.2.1:7789; } on west { address 192.0.2.2:7789; }\n}\nEOF\n"""


def checked(folder, **files):
    site_of(folder, **files)
    return check(clusters([folder])[0], forecast=False)


def errors(result):
    return [one.rule.name for one in result.of("error")]


@pytest.mark.parametrize(
    "lines",
    [
        f"f() {{ {CREATE}; }}\nif x; then f; fi\nif y; then f; fi",
        f"f() {{ {CREATE}; }}\nif x; then f; else f; fi",
        f"f() {{ {CREATE}; }}\ncase $1 in\na) f;;\nb) f;;\nesac",
        f"[ $1 = a ] && {CREATE}\n[ $1 = b ] && {CREATE}",
        f"linstor resource create a --auto-place 2\n{CREATE}",
    ],
)
def test_one_run_creates_the_resource_once(tmp_path, lines):
    site = site_of(tmp_path, f"#!/bin/sh\n{lines}\n")
    assert (site.unread, [*site.cib.resources]) == ([], ["a"])


@pytest.mark.parametrize(
    "lines",
    [
        f"if x; then {CREATE} fake=1; fi\nif y; then {CREATE} fake=2; fi",
        f"if x; then {CREATE} fake=1; else {CREATE} fake=2; fi",
    ],
)
def test_a_guess_is_no_refusal(tmp_path, lines):
    result = checked(tmp_path, script=f"#!/bin/sh\n{lines}\n")
    [line] = result.not_read
    assert (errors(result), "collect" in line) == ([], True)


UNORDERED = """#!/bin/sh
pcs cluster setup pair east west
pcs property set stonith-enabled=true
pcs stonith create power fence_apc ip=192.0.2.9 pcmk_host_map='east:1;west:2'
pcs resource create data Filesystem device=/dev/sdb directory=/srv/data fstype=ext4
pcs resource create wiki VirtualDomain config=/srv/data/wiki.xml
pcs resource create router ocf:pacemaker:ping host_list=192.0.2.1
pcs resource clone router
pcs constraint colocation add wiki with data
cibadmin -C -o constraints -X '<rsc_location id="home" rsc="wiki" node="east" score="5"/>'
"""


@pytest.mark.parametrize("number", [4, 5, 6, 8, 10])
def test_a_line_typed_twice_hides_no_finding(tmp_path, number):
    once = checked(tmp_path / "once", script=UNORDERED)
    twice = checked(tmp_path / "twice", script=UNORDERED + UNORDERED.splitlines()[number - 1])
    assert "order-missing" in errors(once)
    assert (errors(twice), twice.not_read) == (["command-refused", *errors(once)], [])
    assert meaning(twice.site) == meaning(once.site)


@pytest.mark.parametrize(
    ("line", "is_change"),
    [
        ("sudo linstor resource create east web --storage-pool thin", False),
        ("kubectl linstor resource create east web", False),
        ("ssh east linstor resource create west web", False),
        ("az resource update --ids web --set a=b", False),
        ("ibmcloud resource group default", False),
        ("storagectl property set compression=on", False),
        ("$LINSTOR resource create web --auto-place 2", False),
        ("dnf install pcs pacemaker --enablerepo=ha", False),
        ("apt-get install pcs corosync -o Dpkg::Use-Pty=0", False),
        ("grep 'crm_resource -M' /root/.bash_history", False),
        ("run resource create b ocf:heartbeat:Dummy", True),
        ("run resource update a fake=1", True),
        ("run constraint order a then b", True),
        ("run property set stonith-enabled=false", True),
        ("retry 5 pcs node standby east", True),
        ("./pcs-wrapper.sh resource disable a", True),
        ("$PCS resource disable a", True),
        ("retry crm_resource -r a -M", True),
    ],
)
def test_only_a_command_for_pacemaker_is_missed(tmp_path, line, is_change):
    site = site_of(tmp_path, f"#!/bin/sh\n{CREATE}\n{line}\n")
    assert [remark.place.line for remark in site.unread] == ([3] if is_change else [])


@pytest.mark.parametrize(("name", "read"), [("logs", ["logs"]), ("$1", [])])
def test_a_file_that_a_script_writes_is_filled_in_or_named(tmp_path, name, read):
    result = checked(tmp_path, **{"drbd.sh": WRITES % name, "crm.txt": CRM})
    assert [one.name for one in result.site.drbds] == read
    assert ["collect" in line for line in result.not_read] == [True] * (not read)


def test_a_handler_is_no_change(tmp_path):
    handler = "#!/bin/sh\ncrm_attribute -N $DRBD_PEER -n outdated -v 1\n"
    assert site_of(tmp_path, CRM, handler).unread == []


@pytest.mark.parametrize(("stickiness", "differ"), [("200", False), ("7", True)])
@pytest.mark.parametrize("as_xml", [False, True])
def test_copies_are_compared_before_a_script_is_applied(tmp_path, stickiness, differ, as_xml):
    (cluster := tmp_path / "cluster").mkdir()
    for node, text in {"east": CRM, "west": CRM.replace("=200", f"={stickiness}")}.items():
        root = site_of(tmp_path / node, text).cib.root
        site_of(cluster / node, copy=etree.tostring(root).decode() if as_xml else text)
    site = site_of(cluster, "#!/bin/sh\npcs resource meta mail priority=5\n")
    assert bool(RULES["files-differ"].hits(site)) == differ
    assert site.cib.resources["mail"].meta["priority"].text == "5"


@pytest.mark.parametrize(
    "headers",
    [
        "From: a@example.org\nSubject: Help\nContent-Type: text/plain; charset=UTF-8\n",
        "Received: from a (a=b)\n\tby b; Mon\nDKIM-Signature: v=1;\n d=example.org\nFrom: a\n",
        "Subject: Help\n\n--part\nContent-Type: text/plain;\n charset=utf-8; format=flowed\n",
    ],
)
def test_the_headers_of_a_mail_change_no_finding(tmp_path, headers):
    body = "\nHello,\n\nthis is all of it:\n\n" + CRM.replace("enabled=true", "enabled=false")
    mail, alone = checked(tmp_path / "a", mail=headers + body), checked(tmp_path / "b", mail=body)
    assert (errors(mail), mail.not_read) == (errors(alone), []) == (["fencing-off"], [])


@pytest.mark.parametrize(
    ("text", "said"),
    [(f"# Ours\n```\n{CRM}```\n", "notes.md: .* name the file"), ("# Hi", "no part")],
)
def test_a_skipped_document_with_a_configuration_is_named(tmp_path, text, said):
    (tmp_path / "notes.md").write_text(text)
    with pytest.raises(InputError, match=said):
        clusters([tmp_path])


@pytest.mark.parametrize(
    ("value", "is_mistake"), [("$1", False), ("$(uname)", False), ("'x", True)]
)
def test_a_value_that_only_a_run_gives_is_no_mistake(tmp_path, value, is_mistake):
    result = checked(tmp_path, script=f"#!/bin/sh\n{CREATE} fake={value}\n")
    [line] = result.not_read
    assert (errors(result), "collect" in line) == (["not-understood"] * is_mistake, not is_mistake)


@pytest.mark.parametrize(
    ("command", "rule"),
    [
        ("pcs node standby east", "node-in-standby"),
        ("crm configure property maintenance-mode=true", "not-managed"),
    ],
)
def test_a_command_for_maintenance_is_certain_in_a_script_and_not_in_a_guide(
    tmp_path, command, rule
):
    guide = checked(tmp_path / "a", ours=CRM, guide=f"Before your work:\n```\n{command}\n```\n")
    script = checked(tmp_path / "b", ours=CRM, script=f"#!/bin/sh\n{command}\n")
    assert rule in {one.rule.name for one in guide.of("warning")} & {*errors(script)}


def test_the_matches_of_an_xpath_query_are_constraints(tmp_path):
    ban = '<rsc_location id="{0}" rsc="mail" node="{0}" score="-5"/>'
    answer = f"<xpath-query>\n{ban.format('east')}\n{ban.format('west')}\n</xpath-query>\n"
    site = site_of(tmp_path, CRM, f"$ cibadmin --query --xpath //rsc_location\n{answer}")
    assert {"east", "west"} <= {ban.get("id") for ban in site.cib.find("constraints/*")}
    assert site.cib.find("xpath-query") == []
