"""The form of a post is no mistake of the cluster, and a post with gaps is no all-clear."""

import quopri
import re
import textwrap

import pytest
from quorate.errors import Exit

from suites.checks.selftest.site.example import EXAMPLE, checked
from suites.checks.selftest.site.read.reading import meaning, site_of

CRM, DRBD, COROSYNC = (
    (EXAMPLE / name).read_text() for name in ("crm.txt", "drbd.res", "corosync.conf")
)
BANNED = """\
node 1: left
node 2: right
primitive volume ocf:linbit:drbd params drbd_resource=r0 \\
        op monitor interval=15s role=Promoted timeout=60s op monitor interval=16s role=Unpromoted
primitive mount-of-the-files Filesystem params device=/dev/drbd0 directory=/srv fstype=xfs \\
        meta description="what all the clients need, day and night" target-role=Started
primitive address-of-the-files IPaddr2 params ip=192.0.2.9 cidr_netmask=24 op monitor interval=9
group all-that-the-file-server-needs-to-run mount-of-the-files address-of-the-files
clone volumes volume meta promotable=true promoted-max=1 clone-node-max=1 notify=true
location drbd-fence-by-handler-r0-volumes volumes rule $role=Promoted -inf: #uname ne left
order volume-before-the-rest Mandatory: volumes:promote all-that-the-file-server-needs-to-run:start
"""
COMMANDS = """\
pcs resource create the-address-of-the-web-server-of-the-shop ocf:heartbeat:IPaddr2 ip=192.0.2.9
pcs resource create the-web-server-of-the-shop systemd:nginx op monitor interval=9 timeout=60
pcs constraint order start the-address-of-the-web-server-of-the-shop then the-web-server-of-the-shop
"""
XML = """\
<cib cib-last-written="Mon Jan  5 10:00:00 2026" update-origin="left" admin_epoch="0" epoch="7">
<configuration><crm_config/><nodes><node id="1" uname="left"/></nodes>
<resources>
<primitive id="the-address-of-the-web-server" class="ocf" provider="heartbeat" type="IPaddr2"/>
</resources><constraints/></configuration></cib>
"""
ADDS = "primitive wiki VirtualDomain config=/w.xml op monitor interval=9\norder o inf: db wiki\n"


def mail(text):
    return f"Hello,\n\nthis is what we have:\n\n{text}\nAny ideas?\n"


def wrapped(text, width, **how):
    fill = textwrap.TextWrapper(width, break_long_words=False, **how).fill
    return "\n".join(map(fill, text.split("\n")))


def result(folder, text, name="post.txt"):
    (folder / name).write_text(text)
    return checked(folder, forecast=False)


def errors(found):
    return [one.rule.name for one in found.of("error")]


@pytest.mark.parametrize("hyphens", [False, True])
@pytest.mark.parametrize("width", [66, 70, 72, 78])
@pytest.mark.parametrize("text", [BANNED, COMMANDS, XML], ids=["crm", "pcs", "xml"])
def test_a_wrapped_mail_means_the_same(tmp_path, text, width, hyphens):
    quoted = textwrap.indent(mail(wrapped(text, width, break_on_hyphens=hyphens)), "> ")
    assert meaning(site_of(tmp_path, quoted)) == meaning(site_of(tmp_path, text))


def test_a_wrapped_ban_is_told_and_the_guess_is_listed(tmp_path):
    text = BANNED.replace(" -inf: #uname ne ", "\n-inf:\n#uname ne\n")
    found = result(tmp_path, f"It is stuck since we moved the\nrack again.\n{text}Regards\nKim\n")
    assert errors(found) == ["replica-fenced", "service-stays-down"]
    assert [line.split(": ")[0][-10:] for line in found.not_read] == ["13, 14, 15"]


@pytest.mark.parametrize(
    "sent",
    [
        lambda text: "I see.\n" * 20 + textwrap.indent(text, " >  > "),
        lambda text: quopri.encodestring(text.encode()).decode(),
        lambda text: text.replace("notify=true", "notify=true   <--- new"),
        lambda text: f"root at left:~# crm configure show\n{text}",
    ],
    ids=["long reply", "quoted-printable", "arrow", "archive"],
)
def test_what_a_mail_adds_changes_nothing(tmp_path, sent):
    assert meaning(site_of(tmp_path, sent(BANNED))) == meaning(site_of(tmp_path, BANNED))


def test_wrapped_strings_and_comments_of_drbd_are_joined(tmp_path):
    notify = "/usr/lib/drbd/notify-io-error.sh; /usr/lib/drbd/notify-emergency-shutdown.sh; halt"
    lines = f'handlers {{\n        local-io-error "{notify}";\n        # pri-lost "{notify}";'
    found = result(tmp_path, mail(wrapped(DRBD.replace("handlers {", lines), 72)))
    assert found.site.drbds[0]["local-io-error"].value == notify
    assert [one.rule.name for one in found.findings if "syntax" in one.rule.name] == []


GAPS = {
    "devices": re.sub(r"(?m)^primitive fence.*\n(\s.*\n)*", "[...]\n", CRM),
    "in words": re.sub(r"(?m)^primitive fence-west.*\n(\s.*\n)*", "(same for west)\n", CRM),
    "meta": CRM.replace("notify=true", "..."),
    "host": CRM.replace("pcmk_host_list=east", "pcmk_host_list=<node1>"),
    "addresses": re.sub(r"\d+(\.\d+){3}", "x.x.x.x", f"{CRM}\n{DRBD}\n{COROSYNC}"),
    "excerpt": "The relevant part of my configuration:\nnode 1: a\nprimitive b Dummy\n"
    "property stonith-enabled=true",
    "handlers": re.sub(r"handlers \{[^}]*", "handlers { ... ", DRBD),
    "hosts": DRBD.replace("meta-disk internal;", "<snip>"),
    "quorum": COROSYNC.replace("two_node: 1", "# ..."),
    "ends early": COROSYNC.partition("ring1_addr")[0],
    "ends in a list": "node 1: a\nprimitive b Dummy\nproperty dc-version=2.1.5 \\\n  stonith-en",
    "ends in a line": "node 1: a\nprimitive b Dummy\nproperty dc-version=2.1.5 \\\n",
    "commands": "pcs resource create <name> Dummy\npcs stonith create f fence_apc ...",
    "pcs": "Resources:\n Master: ms\n  ...\n  Resource: d (class=ocf provider=linbit type=drbd)",
    "xml": XML.replace("</resources>", "...\n"),
    "failed": "[root@left ~]# pcs config\nError: unable to get cib",
}


@pytest.mark.parametrize("text", GAPS.values(), ids=GAPS)
def test_a_gap_is_no_error_and_no_all_clear(tmp_path, quorate, text):
    (tmp_path / "post").write_text(mail(text))
    done = quorate("check", "--no-forecast", tmp_path / "post")
    first, second, *_ = done.out.splitlines()
    assert (done.code, "not fully checked; 0 errors" in first) == (Exit.LAB, True), done.out
    assert second.startswith("  Not read: ")


def test_the_rest_is_checked(tmp_path):
    text = GAPS["devices"].replace("stonith-enabled=true", "stonith-enabled=false ...")
    assert errors(result(tmp_path, mail(text))) == ["fencing-off"]


def test_dots_in_a_log_and_a_hidden_password_are_no_gap(tmp_path):
    log = "Jan  5 10:00:00 east crmd[7]: a\n...\nJan  5 10:00:09 east crmd[7]: b\n"
    text = CRM.replace("pcmk_host_list=east", "pcmk_host_list=east password=<secret>")
    found = result(tmp_path, mail(f"{text}\n{log}"))
    assert (found.not_read, found.site.cib.whole) == ([], True)


@pytest.mark.parametrize(
    ("name", "text", "rule"),
    [
        ("r0.res", GAPS["hosts"], "drbd-syntax-error"),
        ("corosync.conf", GAPS["ends early"], "not-understood"),
        ("setup.sh", GAPS["commands"], "not-understood"),
    ],
)
def test_a_gap_in_a_file_that_a_program_gets_is_an_error(tmp_path, name, text, rule):
    assert rule in errors(result(tmp_path, text, name))


def test_what_drbdadm_refuses_in_a_post_is_a_warning(tmp_path):
    found = result(tmp_path, mail(DRBD.replace("ping-int 2;", "ping-int 2")))
    assert (errors(found), len(found.not_read)) == ([], 1)
    assert "drbd-syntax-error" in [one.rule.name for one in found.of("warning")]


@pytest.mark.parametrize(
    "text",
    [
        f"property maintenance-mode=true\n{ADDS}property maintenance-mode=false",
        f"property stonith-enabled=false\n{ADDS}property stonith-enabled=true",
        f"{ADDS}property stonith-enabled=true",
        "primitive f stonith:fence_xvm\nproperty maintenance-mode=false stonith-timeout=90",
        f"{ADDS}property placement-strategy=balanced",
        "pcs property set no-quorum-policy=freeze\npcs resource create dlm controld clone",
    ],
)
def test_a_property_makes_no_part_the_whole(tmp_path, text):
    (tmp_path / "corosync.conf").write_text(COROSYNC)
    found = result(tmp_path, text)
    assert (errors(found), found.site.cib.whole) == ([], False)
    assert any("assumed that the files are only a part" in line for line in found.unchecked)


@pytest.mark.parametrize(
    ("lines", "is_assumed"),
    [
        ("property stonith-enabled=true", True),
        ("node 1: east\nnode 2: west\nproperty no-quorum-policy=stop", False),
        ("property cluster-infrastructure=corosync", False),
    ],
)
def test_a_whole_configuration_needs_a_fence_device(tmp_path, lines, is_assumed):
    (tmp_path / "corosync.conf").write_text(COROSYNC)
    found = result(tmp_path, mail(f"primitive db Dummy\n{lines}"))
    assert "fence-device-missing" in errors(found)
    assert any("assumed that the files are the whole" in s for s in found.unchecked) == is_assumed


def test_only_the_whole_cluster_can_lack_what_a_script_changes(tmp_path, quorate):
    (tmp_path / "change.sh").write_text("pcs resource meta wiki priority=5\n")
    assert quorate("check", tmp_path / "change.sh").code == Exit.LAB
    assert quorate("check", "--no-forecast", tmp_path / "change.sh", EXAMPLE).code == Exit.FAILED
