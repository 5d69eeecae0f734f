"""No output of `quorate check` has a secret, however its line is damaged."""

import os
import random
import re
import string

import pytest
from quorate.site.secrets import Secrets, device, shown

from suites.checks.selftest.site.example import edited

SEEDS = int(os.environ.get("QUORATE_SEEDS", "4"))
DRBD = """resource r {
    device /dev/drbd0; disk /dev/a; meta-disk internal;
    net {
        fencing resource-and-stonith;
        protocol A;
        shared-secret "@@";
        after-sb-1pri discard-secondary;
    }
    handlers {
        fence-peer "/usr/local/bin/fence --password=@@ -p @@";
        split-brain "/usr/bin/curl -u ops:@@ https://chat.example/@@";
        after-resync-target "/usr/local/bin/tell @@";
    }
    on east { address 192.0.2.1:7788; }
    on west { address 192.0.2.2:7788; }
}"""
COROSYNC = """totem {
    version: 2
    cluster_name: shop
    key: @@
    transport: udpu
}"""
PACEMAKER = (
    """node east
node west
primitive power stonith:fence_ipmilan params pcmk_host_list="north" passwd="@@" action=off \\
    community=@@
primitive files Filesystem params device="https://me:@@@dav.example/" options="password=@@"
primitive disk ocf:linbit:drbd params drbd_resource=r
property stonith-enabled=true""",
    """<cib><configuration><crm_config/><nodes><node id="1" uname="east"/></nodes><resources>
<primitive id="power" class="stonith" type="fence_ipmilan"><instance_attributes id="a">
<nvpair id="b" name="pcmk_host_list" value="north"/>
<nvpair id="c" name="password" value="@@"/>
</instance_attributes></primitive>
<primitive id="files" class="ocf" provider="heartbeat" type="Filesystem">
<instance_attributes id="d">
<nvpair id="e" name="device" value="https://me:@@@dav.example/"/>
</instance_attributes></primitive></resources><constraints/></configuration></cib>""",
    """PASSWORD=@@
echo @@ | passwd --stdin hacluster
pcs host auth east west -u hacluster -p @@
pcs cluster setup shop east west
pcs stonith create power fence_ipmilan pcmk_host_list="north" password="@@" action=off
pcs resource create files Filesystem device=https://me:@@@dav.example/ options=password=$PASSWORD
pcs property set stonith-enabled=true""",
    """Cluster Name: shop
Pacemaker Nodes:
 east west
Stonith Devices:
 Resource: power (class=stonith type=fence_ipmilan)
  Attributes: pcmk_host_list="north" passwd="@@" action=off
  Operations: monitor interval=60s (power-monitor)
Cluster Properties:
 stonith-enabled: true""",
)


def damaged(text, chance):
    """Drop or replace one mark near a secret, or cut the text there. Then fill in the secrets."""
    secret = chance.choice([*re.finditer("@@", text)]).start()
    marks = [one.start() for one in re.finditer(r"[\n \";=:{}<>\\]", text)]
    at = chance.choice([one for one in marks if -30 < one - secret < 6])
    rest = chance.choice(["", "", "", "\n", " ", '"', text[at]]) + text[at + 1 :]
    text = text[:at] + (rest if chance.random() < 0.9 else "")
    return re.sub("@@", lambda _: "Zq7" + "".join(chance.choices(string.ascii_letters, k=8)), text)


@pytest.mark.parametrize("seed", range(SEEDS))
def test_no_output_has_a_secret_of_damaged_copies_that_differ(tmp_path, quorate, seed):
    chance = random.Random(seed)
    files = {
        "r.res": DRBD,
        "corosync.conf": COROSYNC,
        "pacemaker": PACEMAKER[seed % len(PACEMAKER)],
    }
    for folder in ("new/east", "new/west", "old"):
        (tmp_path / folder).mkdir(parents=True)
        for name, text in files.items():
            (tmp_path / folder / name).write_text(damaged(text, chance))
    page, sarif, outputs = tmp_path / "page", tmp_path / "sarif", []
    for words in ([], ["--json", "--against", tmp_path / "old"]):
        said = quorate("check", tmp_path / "new", "--page", page, "--sarif", sarif, *words)
        outputs += [said.out, said.err, page.read_text(), sarif.read_text()]
    assert "error" in outputs[0]
    assert re.findall("(?i).{0,80}zq7.*", "\n".join(outputs)) == []


def test_an_error_has_no_secret(tmp_path, quorate):
    said = quorate("check", edited(tmp_path, "crm.txt | | # quorate: ignore one-ring hunter2: a"))
    said.refuses("RULE: your reason")
    assert "hunter2" not in said.err


def test_a_password_that_is_a_name_is_not_given_away_by_its_gaps():
    secrets = Secrets(["passwd=east"], public="east west")
    assert secrets.hide("east has passwd=east") == "east has passwd=****"


def test_settings_that_look_like_secrets_stay():
    text = "token: 3000\ntoken=5000 passive=true key_file=/etc/a"
    assert Secrets([text]).hide(text) == text


@pytest.mark.parametrize(
    ("name", "value", "wanted"),
    [
        ("token", "3000", "3000"),
        ("passwd", "1234", "****"),
        ("split-brain", "/bin/tell hunter2", "/bin/tell ****"),
        ("anything", "hunter2", "****"),
    ],
)
def test_only_harmless_values_are_shown(name, value, wanted):
    assert shown(name, value) == wanted


def test_only_a_plain_device_is_shown():
    plain = ["/dev/drbd/by-res/a/0", "UUID=12-ab", "nas:/srv/a", "//nas/share"]
    assert [*map(device, plain)] == plain
    assert {*map(device, ["https//me:hunter2@nas/", "//me%hunter2@nas/a", "https://me:hun"])} == {
        "****"
    }
