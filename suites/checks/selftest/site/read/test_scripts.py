"""Scripts of pcs and crmsh commands, as people write and post them."""

import pytest
from quorate.site.rules.catalogue import RULES

from suites.checks.selftest.site.read.reading import site_of, values

A = "resource create a Dummy"
FORMS = [
    f"# pcs {A} fak=1\nError: invalid option\n# pcs {A} fake='x y' --disable",
    f"net {{\n protocol C;\n}}\nThen I ran:\n# pcs {A} fake='x y'",
    f"1. pcs \\\n {A} fake='x y'",
    f"[root@east ~]# pcs {A} \\\n> fake='x y'\nAssumed agent name 'ocf:heartbeat:Dummy'",
    f"Now let's add it:\n# pcs {A} \\\n  fake='x y'\nThat's all.",
    f"east:~ # V='x y'\neast:~ # pcs {A} fake=\"$V\"",
    f"east# pcs {A} fake=x\\ y",
    f"$ sudo pcs {A}\n    fake='x y'",
    f"pcs {A} fake='x y' # why\n# pcs resource delete a",
    f"PCS='/usr/sbin/pcs -f work'\n$PCS {A} fake=\"${{V:-x}} y\" >/dev/null 2>&1",
    'N=(a)\nfor n in "${N[@]}"; do\n pcs resource create $n Dummy fake="x y"\ndone',
    'add() {\n local id=$1; shift\n pcs resource create "$id" Dummy "$@"\n}\nadd a fake="x y"',
    f"declare -A V=([a]='x y')\nfor k in ${{!V[@]}}; do pcs {A} fake=\"${{V[$k]}}\"; done",
    f"if ! pcs resource config a; then pcs {A} fake='x y' || exit 1; fi",
    f"ssh east \"pcs {A} fake='x y'\"",
    f"ssh east bash <<EOF\npcs {A} fake='x y'\nEOF",
    (
        f"pcs cluster cib >f\npcs -f f {A} fake=z\npcs cluster cib-push f --config\n"
        "pcs resource update a fake='x y'"
    ),
    "pcs resource create --no-default-ops --force -- a ocf:heartbeat:Dummy \\\n  'fake=x y';",
    "#!/bin/sh\nset -e\nV='x y'\ncrm configure primitive a Dummy params fake=\"$V\"",
    '#!/bin/sh\nV=x\ncrm configure <<EOF\nprimitive a Dummy params fake="$V y"\ncommit\nEOF',
    "primitive b Dummy\nrename b a\ncrm resource param a set fake 'x y'",
    "primitive b Dummy\nprimitive a Dummy fake=z\ngroup g a b\ndelete g b\nset a.fake 'x y'",
]


@pytest.mark.parametrize("text", FORMS, ids=range(len(FORMS)))
def test_each_form_creates_the_resource(tmp_path, text):
    site = site_of(tmp_path, text)
    assert site.unread == []
    assert {one.id: values(one.params) for one in site.resources} == {"a": {"fake": "x y"}}


STACK = """#!/bin/sh
pcs resource create files Filesystem device=/dev/sdb directory=/srv/vms fstype=xfs
pcs resource create mail VirtualDomain config=/srv/vms/mail.xml
"""
ORDER, WITH = (
    "pcs constraint order files then mail",
    "pcs constraint colocation add mail with files",
)


@pytest.mark.parametrize(
    ("lines", "missing"),
    [([], []), ([ORDER], ["colocation-missing"]), ([WITH], ["order-missing"]), ([ORDER, WITH], [])],
)
def test_a_script_with_some_constraints_of_its_resources_needs_all(tmp_path, lines, missing):
    site = site_of(tmp_path, STACK + "".join(f"{line}\n" for line in lines))
    hits = {name: RULES[name].hits(site) for name in ("order-missing", "colocation-missing")}
    assert [name for name, own in hits.items() for hit in own if hit.unless] == missing


@pytest.mark.parametrize(
    ("line", "said"),
    [
        ("pcs resource craete b Dummy", "not understood"),
        ("on east 'pcs resource disable a'", "not read"),
        ("psc resource create b Dummy", "not read"),
        ("pcs resource create b Dummy --grop g", "does not know"),
        ("pcs resource create b Dummy fake=$UNSET", "does not give"),
        ("pcs resource create <name> Dummy", "does not give"),
        ("pcs stonith create b fence_apc password='hunter2", "open quote"),
        ("pcs stonith create b fence_apc password hunter2", "name=value"),
        ("pcs stonith create b fence_apc pcmk_host_map=east:1;west:2", "in quotes"),
        ("pcs constraint location a rule score=5 #uname eq east", "\\#uname"),
        ("pcs resource update b fake=hunter2", "needs b"),
        ("   op monitor interval=5", "no command"),
        ("cibadmin --patch -x change.xml", "not read"),
        ("if x; then pcs resource enable a; else pcs resource disable a; fi", "condition"),
        ("while read x; do pcs resource disable $x; done", "does not give"),
    ],
)
def test_a_line_that_is_not_understood_is_named(tmp_path, line, said):
    site = site_of(tmp_path, f"#!/bin/sh\npcs {A}\n{line}\npcs property set batch-limit='7'\n")
    [(place, text)] = site.unread
    assert (place.line, said in text, "hunter2" in text) == (3, True, False)
    assert (site.options["batch-limit"].text, site.cib.whole) == ("7", False)


def test_nothing_is_run_and_a_password_need_not_be_known(tmp_path):
    touch = f"touch {tmp_path}/ran"
    site = site_of(
        tmp_path, f"{touch}\npcs stonith create a fence_apc password=$({touch})`{touch}`"
    )
    assert (site.unread, (tmp_path / "ran").exists()) == ([], False)
    assert site.unchecked[0].startswith("Line 1 of")


@pytest.mark.parametrize("text", ["f() { f; }; f", "A=x; for n in {1..99}; do A=$A$A; done"])
def test_a_script_without_end_is_refused(tmp_path, text):
    [remark] = site_of(tmp_path, f"{text}\npcs {A}").unread
    assert "pcs cluster cib" in remark.text


@pytest.mark.parametrize(("how", "left"), [("--config", ["b"]), ("diff-against=o", ["a", "b"])])
def test_a_push_undoes_what_came_after_its_copy(tmp_path, how, left):
    lines = ["cluster cib f", A, "-f f resource create b Dummy", f"cluster cib-push f {how}"]
    site = site_of(tmp_path, "".join(f"pcs {line}\n" for line in lines))
    assert ([*site.cib.resources], len(site.read.in_vain)) == (left, 2 - len(left))


@pytest.mark.parametrize(
    "setup",
    [
        "--start --name shop east,east-b west,west-b --token 5000 --wait_for_all=0",
        "shop east addr=a addr=b west addr=c addr=d totem token=5000 quorum wait_for_all=0",
    ],
)
def test_the_setup_gives_corosync_conf(tmp_path, setup):
    site = site_of(tmp_path, f"pcs cluster setup {setup}")
    own = site.corosync
    assert (site.nodes, own.rings, own.token_ms, own.two_node) == (["east", "west"], 2, 5000, True)
    assert own.quorum["wait_for_all"].value == "0"


def test_the_last_property_is_the_only_one_left(tmp_path):
    site = site_of(tmp_path, "property maintenance-mode=true\nproperty maintenance-mode=false")
    assert site.cib.root.xpath("//nvpair/@value") == ["false"]


@pytest.mark.parametrize(("setup", "left"), [("--name shop", True), ("shop", False)])
def test_a_move_leaves_a_constraint_only_with_an_old_pcs(tmp_path, setup, left):
    site = site_of(tmp_path, f"pcs cluster setup {setup} x y\npcs {A}\npcs resource move a y")
    assert ("cli-prefer-a" in site.cib.by_id, not site.unchecked) == (left, left)
