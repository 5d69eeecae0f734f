"""`quorate collect` with a program in place of ssh. `make forecast` runs it on real nodes."""

import bz2
import gzip
import os
import time
from itertools import product

import pytest
from quorate.errors import Exit
from quorate.site.drbd.fence_peer import wrapper
from quorate.site.outgoing import configuration

from suites.checks.selftest.site.test_wrappers import RELEASED

SSH = r"""[ "$1" = east ] || { echo "no route" >&2; exit 255; }
printf 'motd\0node\0east\n\0cib.xml\0<a passwd="hunter2"/>\0../../out\0x\0%s/out\0x' "$PWD"
"""
PROGRAMS = """timeout() { [ $1 = -k ] && shift 3 && "$@"; }; systemctl() { echo Names=a.service; }
dpkg_query() { echo installed sbd 1.5; }; pacemakerd() { :; }"""
"""The first script gets no answer from Pacemaker, and neither reads this machine's own state."""


@pytest.mark.parametrize(
    "text",
    [
        '<nvpair id="a" name="passwd" value="hunter2"/>',
        '<nvpair value="a>hunter2" name="snmp_priv_PASSWD"/>',
        '<nvpair name="community" value="hunter2"/>',
        '<nvpair name="options" value="user=a,password=hunter2,ro"/>',
        '<nvpair name="url" value="https://a:hunter2@host.example/"/>',
        '<recipient id="a" value="https://chat.example/hunter2"/>',
        '<lrm_rsc_op op-digest="hunter2"/>',
        "<graphics type='vnc' passwd='hunter2'/>",
        '# shared-secret "a; hunter2";',
        "totem {\n\tkey: hunter2\n}",
    ],
)
def test_a_secret_is_configuration(text):
    assert "hunter2" not in configuration(text)


@pytest.mark.parametrize(
    "text",
    [
        "token: 3000",
        '<nvpair name="key_file" value="/a"/>',
        '<nvpair name="master-keys" value="9"/>',
    ],
)
def test_a_setting_stays(text):
    assert configuration(text) == text


def test_it_fetches_from_the_nodes_that_answer_and_only_into_its_folder(
    tmp_path, quorate, monkeypatch
):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "ssh").write_text(SSH)
    quorate("collect", "west", "east", "--ssh=sh ssh").refuses("west: no route", Exit.LAB)
    assert (tmp_path / "cluster/east/cib.xml").read_text() == '<a passwd="****"/>'
    assert not [*tmp_path.rglob("out")]
    quorate("collect", "east", "--ssh=sh ssh").refuses("is not empty")


@pytest.fixture
def nodes(tmp_path, monkeypatch):
    """Two folders as nodes. The real script reads them, without root's right to read everything."""
    monkeypatch.chdir(tmp_path)
    user = "setpriv --bounding-set=-all --inh-caps=-all" if os.geteuid() == 0 else ""
    (tmp_path / "ssh").write_text(
        f"""cd "$1"
{{ echo "uname() {{ echo $1; }}"; echo '{PROGRAMS}'
  sed -E 's, /(etc|sys|proc|var|run)/, ./\\1/,g; s/dpkg-query/dpkg_query/'; }} | {user} sh"""
    )
    files = {
        "var/lib/pacemaker/cib/cib.xml": "<cib><configuration/></cib>",
        "etc/drbd.d/a.res": 'shared-secret "same-secret";\nshared-secret "NODE-secret";',
        "etc/hosts": "192.0.2.1 east",
        "etc/libvirt/qemu/mail.xml": "<domain type='kvm'/>",
        "sys/class/net/br0/bridge/stp_state": "1",
        "sys/class/net/br0/bridge/forward_delay": "1500",
    }
    for node, (name, text) in product(("east", "west"), files.items()):
        (tmp_path / node / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / node / name).write_text(text.replace("NODE", node))
    yield tmp_path
    (tmp_path / "east/etc/libvirt/qemu").chmod(0o700)


def test_what_cannot_be_read_is_named_and_is_no_pass(nodes, quorate):
    for path in ("east/etc/hosts", "east/etc/libvirt/qemu"):
        (nodes / path).chmod(0)
    hidden = "./etc/hosts, ./etc/libvirt/qemu;"
    quorate("collect", "east", "--ssh=sh ssh").refuses(f"east: cannot read {hidden}", Exit.LAB)
    done = quorate("check", "cluster")
    _, verdict, not_read, *_ = done.out.splitlines()
    assert "is not known" in verdict
    assert hidden in not_read
    assert done.code != Exit.OK


def test_it_has_the_bridges_of_the_kernel_and_tells_equal_secrets_from_others(nodes, quorate):
    assert quorate("collect", "east", "west", "--ssh=sh ssh").code == Exit.OK
    assert (nodes / "cluster/west/bridges/ifcfg-br0").read_text() == "STP=on\nDELAY=15\n"
    drbd = (nodes / "cluster/west/etc/drbd.d/a.res").read_text()
    assert drbd == 'shared-secret "****1";\nshared-secret "****3";\n'


def test_of_the_handlers_only_the_wrapper_is_fetched(nodes, quorate):
    scripts = {"old": (RELEASED / "0.3.0.txt").read_text(), "new": wrapper(80), "own": "#!/bin/sh"}
    for name, text in scripts.items():
        (nodes / name).write_text(text)
        (nodes / f"east/etc/drbd.d/{name}.res").write_text(f'fence-peer "{nodes / name}";\n')
    assert quorate("collect", "east", "--ssh=sh ssh").code == Exit.OK
    assert {file.name for file in (nodes / "cluster/east/handlers").iterdir()} == {"old", "new"}
    lines = [line for line in quorate("check", "cluster").out.split("\n") if "from Quorate" in line]
    assert lines == ["    cluster/east/handlers/old:1: from Quorate 0.3.0"]


def test_since_fetches_recent_logs_and_inputs_without_secrets(nodes, quorate):
    ssh, now = nodes / "ssh", time.strftime("%b %d %T")
    journal = "journalctl() { echo login with old-hunter2 failed; }; uname()"
    ssh.write_text(ssh.read_text().replace("uname()", journal))
    earlier = time.strftime("%b %d %T", time.localtime(time.time() - 7200))
    log = f"{earlier} east old\n{now} east +  /cib/nvpair[@id='p']:  @value=hunter3\n"
    cib = b'<cib><configuration><nvpair name="passwd" value="old-hunter2"/></configuration></cib>'
    for name, content in {
        "var/log/pacemaker/pacemaker.log.1.gz": gzip.compress(log.encode()),
        "var/lib/pacemaker/pengine/pe-warn-1.bz2": bz2.compress(cib),
    }.items():
        (nodes / "east" / name).parent.mkdir(parents=True)
        (nodes / "east" / name).write_bytes(content)
    quorate("collect", "east", "--ssh=sh ssh", "--since=$(touch x)").refuses("write a past time")
    assert "quorate explain" in quorate("collect", "east", "--ssh=sh ssh", "--since=-1 hour").out
    found = {file.name: file.read_text() for file in nodes.glob("cluster/east/var/**/*.*")}
    assert found == {
        "journal.log": "login with **** failed\n",
        "pacemaker.log.1": f"{now} east +  /cib/nvpair[@id='p']:  @value=****\n",
        "pe-warn-1.xml": cib.decode().replace("old-hunter2", "****"),
    }
