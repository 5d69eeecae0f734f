"""Runs of pytest that are refused before anything is built."""

from collections.abc import Callable
from copy import deepcopy
from typing import Any

import pytest
from quorate.judge.limits import DEFAULT, FileLimits
from quorate.plan.strict_yaml import content

from suites.checks.selftest.plans import as_yaml

pytest_plugins = ["pytester"]

Refused = Callable[..., None]
SHIPPED: dict[str, Any] = content(DEFAULT, FileLimits)
LENGTH = "write seconds above 0, at most 1000, as 45 or 1.5"


@pytest.mark.parametrize(
    ("options", "text"),
    [
        ("--plan gone.yml", "gone.yml: cannot be read (No such file or directory)"),
        ("--plan=", "--plan: an empty path; name a file or a folder"),
        ("--profile nope", "--profile nope: unknown, write one of debian-12"),
        ("--set drbd.protocol=D", "drbd.protocol: found 'D', write A, B or C"),
        ("--set stack=[nope]", "stack: nope: no such component; see fixtures/stack"),
        ("--set stack=[component]", "stack: component: no such component"),
        ("--set stack=[../x]", "stack: ../x: no such component"),
        ("--set stack=['']", "stack: : no such component"),
        ("--set stack=[drbd,own]", "stack: drbd: needs "),
        ("--set stack=[packages,packages,own]", "stack: packages: is there twice"),
        ("--lab ../x", "--lab '../x': write small letters"),
        ("--lab-dir=/etc/passwd", "--lab-dir /etc/passwd: is no folder"),
        ("--accel hvf", "--accel hvf (or QUORATE_ACCEL): unknown, write one of auto, kvm, tcg"),
        ("--confirm often", "--confirm often: write a count from 0 to 9999"),
        ("--repeat 0", "--repeat 0: write a count from 1 to 9999"),
        ("--repeat=-3", "--repeat -3: write a count from 1 to 9999"),
        ("--repeat ten", "--repeat ten: write a count from 1 to 9999"),
        ("--repeat 1.5", "--repeat 1.5: write a count from 1 to 9999"),
        ("--objectives gone.yml", "gone.yml: cannot be read (No such file or directory)"),
        ("--objectives=", "--objectives: an empty path; name a file or a folder"),
        ("--inventory gone.yml", "gone.yml: cannot be read (No such file or directory)"),
        ("--inventory=", "--inventory: an empty path; name a file or a folder"),
        ("--until-broken I5,I99", "--until-broken: no invariant I99, write some of I1, I2, I3"),
        (
            "--freeze-on-failure --no-checkpoint",
            "--freeze-on-failure saves a checkpoint: leave out --no-checkpoint",
        ),
        ("--change nope", "--change nope: unknown, write one of after-sb-discards"),
        ("--change gone.yml", "gone.yml: cannot be read (No such file or directory)"),
    ],
)
def test_an_option_that_cannot_be_used_is_named(refused, options, text):
    refused(text, *options.split())


@pytest.mark.parametrize(
    ("name", "value", "text"),
    [
        ("QUORATE_PLAN", "gone.yml", "gone.yml: cannot be read"),
        ("QUORATE_PROFILE", "debian-12,nope", "--profile nope: unknown"),
        ("QUORATE_PROFILE", "debian-12, nope", "--profile nope: unknown"),
        ("QUORATE_OBJECTIVES", "gone.yml", "gone.yml: cannot be read"),
        ("QUORATE_INVENTORY", "gone.yml", "gone.yml: cannot be read"),
        ("QUORATE_LAB", "../x", "--lab '../x': write small letters"),
        ("QUORATE_LAB_DIR", "/etc/passwd", "--lab-dir /etc/passwd: is no folder"),
        ("QUORATE_ACCEL", "hvf", "--accel hvf (or QUORATE_ACCEL): unknown"),
    ],
)
def test_a_variable_is_checked_as_its_option(refused, monkeypatch, name, value, text):
    monkeypatch.setenv(name, value)
    refused(text)


@pytest.mark.parametrize(
    ("key", "value", "text"),
    [
        ("kvm", None, "kvm: write a class of fault below it, as power_cut"),
        ("fpga", {}, "fpga: unknown key, remove it or write one of unaffected,"),
        ("power_cut", [], "power_cut: found [], write a mapping with the keys hit,"),
        ("power_cut/hit/reads/longest_s", "40 s", f"longest_s: found '40 s', {LENGTH}"),
        ("power_cut/hit/reads/longest_s", "00:40", f"longest_s: found '00:40', {LENGTH}"),
        ("power_cut/hit/reads/longest_s", -5, f"longest_s: found -5, {LENGTH}"),
        ("power_cut/hit/reads/longest_s", float("nan"), f"found nan, {LENGTH}"),
        ("power_cut/hit/reads/longest_s", 200000, f"found 200000, {LENGTH}"),
        ("power_cut/hit/redundant_again_s", 600_000, "found 600000, write seconds above 0,"),
        ("power_cut/hit/reads/longest_s", True, f"found True, {LENGTH}"),
        ("power_cut/hit/reads/longst_s", 5, "longst_s: unknown key, write longest_s"),
        ("isolation/hit/lost_writes", True, "found True, write a whole number from 0 to 1000"),
        ("isolation/hit/lost_writes", 0.5, "found 0.5, write a whole number from 0 to 1000"),
    ],
)
def test_a_limit_that_nobody_means_is_refused(refused, tmp_path, key, value, text):
    raw = part = deepcopy(SHIPPED)
    *path, last = key.split("/")
    for name in path:
        part = part[name]
    part[last] = value
    (tmp_path / "objectives.yml").write_text(as_yaml(raw))
    refused(text, f"--objectives={tmp_path}/objectives.yml")


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ("", "empty, write a mapping with the keys title, plan, upgrade, sources, nodes,"),
        ("plan: {}\n", "title: missing, write what is different, in a few words"),
        ("title: ''\n", "title: found '', write what is different"),
        ("title: a\n", "changes nothing, write plan, upgrade or a script for some"),
        ("title: a\nnodes: 'if ['\n", "nodes: no script for bash: line 2: syntax error"),
        ("title: a\nplan: 3\n", "plan: found 3, write keys of the plan with other values"),
        ("title: a\nnode: ls\n", "node: unknown key, write nodes"),
        ("title: a\nupgrade: [a, a b]\n", "upgrade.1: found 'a b', write packages, as [libvirt-"),
        ("title: a\nbreaks: I5\n", "breaks: found 'I5', write invariants, as [I5]"),
        ("title: a\nbreaks: [I99]\n", "breaks: no invariant I99, write some of I1, I2, I3, I4,"),
        ("title: a\nplan: {drbd: {protocol: D}}\n", "drbd.protocol: found 'D', write A, B or C"),
        ("title: a\nplan: {guests: {}}\n", "guests: empty; write at least one"),
        ("title: a\nplan: {corosync: {link_mode: ring}}\n", "corosync.link_mode: found 'ring'"),
        ("title: a\nplan: {guests: {db: {address: 10.77.2.9}}}\n", "guests.db.memory_mib: missing"),
        ("title: a\nplan: {1: 2}\n", "plan.1: found 1, write keys of the plan"),
        ("title: a\nplan: {corosync: {token_ms: 3000}}\n", "changes nothing: the cluster already"),
        ("title: a\nplan: {drdb: {}}\n", "drdb: unknown key, write drbd"),
    ],
)
def test_a_change_that_cannot_be_made_is_refused(refused, tmp_path, text, why):
    (tmp_path / "a.yml").write_text(text)
    refused(why, f"--change={tmp_path}/a.yml")


def test_two_changes_with_one_name_are_refused(refused, tmp_path):
    options = []
    for folder in ("a", "b"):
        (tmp_path / folder).mkdir()
        (tmp_path / folder / "x.yml").write_text("title: a\nplan: {corosync: {token_ms: 1000}}\n")
        options.append(f"--change={tmp_path}/{folder}/x.yml")
    refused("--change: two of x, x have one name; rename a file", *options)


FOREIGN = "this is not Quorate's inventory; `quorate inventory NODE` writes one"
NODES = "\n  alpha: 192.0.2.11\n  bravo: bravo.example.net\n  arbiter: 192.0.2.13\n"


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ("", "empty, write a mapping with the keys nodes, user, key"),
        ("[nodes]\nkvm1 ansible_user=root\n[nodes:vars]\n", FOREIGN),
        ("kvm1\nkvm2\n", FOREIGN),
        ("all:\n  hosts:\n    kvm1: {ansible_user: root}\n", FOREIGN),
        ("[site]\nnodes: a\n", "line 2: text follows a `]` or `}`, as in an INI file"),
        ("nodes: {a: a}\nxx: 1\nyy: 2\n", "revert_after_s; yy: unknown too"),
        ("key: key", "nodes: missing, write an address or host name for each node"),
        (f"key: gone\nnodes:{NODES}", "key: there is no file gone; correct the path"),
        (f"key: ~nobody-here/x\nnodes:{NODES}", "key: there is no file"),
        (f"key: {'k' * 300}\nnodes:{NODES}", "key: there is no file kkk"),
        (f"key: .\nnodes:{NODES}", "key: there is no file"),
        (f"key: key\nport: 22\nnodes:{NODES}", "port: unknown key"),
        ("key: key\nnodes: {alpha: 1}\n", "nodes.alpha: found 1, write an address or host"),
        (f"key: key\nkey: other\nnodes:{NODES}", "line 2: key is written twice"),
        ("key: key\nnodes: {alpha: '', bravo: b, arbiter: c}\n", "nodes.alpha: found '', write"),
        ("key: key\nnodes: {alpha: 'a b', bravo: b, arbiter: c}\n", "nodes.alpha: found 'a b'"),
        ("key: key\nnodes: {alpha: -x, bravo: b, arbiter: c}\n", "nodes.alpha: found '-x'"),
        ("key: key\nnodes: {alpha: a, bravo: a, arbiter: c}\n", "nodes.bravo: is alpha's"),
    ],
)
def test_an_inventory_that_reaches_no_cluster_is_refused(refused, tmp_path, text, why):
    (tmp_path / "key").touch()
    (tmp_path / "site.yml").write_text(text)
    refused(why, f"--inventory={tmp_path}/site.yml")


def test_a_cluster_of_ones_own_is_not_changed(refused, tmp_path):
    (tmp_path / "key").touch()
    (tmp_path / "site.yml").write_text(f"key: key\nnodes:{NODES}")
    options = (f"--inventory={tmp_path}/site.yml", "--change=corosync.token_ms=1000")
    refused("--change: a cluster of your own is not changed", *options)
