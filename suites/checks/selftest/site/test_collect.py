"""`quorate collect` with a program in place of ssh. `make forecast` runs it on real nodes."""

import pytest
from quorate.errors import Exit
from quorate.site.secrets import masked

SSH = r"""[ "$1" = east ] || { echo "no route" >&2; exit 255; }
printf 'motd\0node\0east\n\0cib.xml\0<a passwd="hunter2"/>\0../../out\0x\0%s/out\0x' "$PWD"
"""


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
def test_a_secret_is_masked(text):
    assert "hunter2" not in masked(text)


@pytest.mark.parametrize(
    "text",
    [
        "token: 3000",
        '<nvpair name="key_file" value="/a"/>',
        '<nvpair name="master-keys" value="9"/>',
    ],
)
def test_a_setting_stays(text):
    assert masked(text) == text


def test_it_fetches_from_the_nodes_that_answer_and_only_into_its_folder(
    tmp_path, quorate, monkeypatch
):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "ssh").write_text(SSH)
    quorate("collect", "west", "east", "--ssh=sh ssh").refuses("west: no route", Exit.LAB)
    assert (tmp_path / "cluster/east/cib.xml").read_text() == '<a passwd="****"/>'
    assert not [*tmp_path.rglob("out")]
    quorate("collect", "east", "--ssh=sh ssh").refuses("is not empty")
