"""The page of steps, line by line, with Pacemaker's own tools and its scheduler after each line.

`STEPS_SEEDS=200` draws more clusters.
"""

import os
import re
import shlex
from pathlib import Path

import pytest
from lxml import etree
from quorate.programs.quorate_edit import cli
from quorate.site import node_settings, tools
from quorate.site.check.check import check, clusters
from quorate.site.check.fixing import fixed
from quorate.site.fixes.scripts import REACTION, WAIT
from quorate.site.rules.catalogue import RULES

from suites.checks.selftest.fixes.drawn import Cluster, settle
from suites.checks.selftest.fixes.node import meaning

pytestmark = pytest.mark.programs
TELLING_SEEDS = {4, 6}
"""A replica's restart after another; a parameter that is named as a meta attribute."""
SEEDS = sorted({*range(int(os.environ.get("STEPS_SEEDS", "2"))), *TELLING_SEEDS})
WORDS = {
    "start": r"Starts on|and starts on|Restarts",
    "stop": r"Stops on|Restarts",
    "move": r"Stops on .* and starts on|Promoted on",
    "migrate": r"Migrates live",
    "restart": r"Restarts",
    "reload": r"Reloads",
    "promote": r"Promoted on",
    "demote": r"Demoted on|Promoted on|Stops on",
}
"""What the page may say for each action of the scheduler."""


@pytest.fixture
def cib(tmp_path, monkeypatch):
    """The file that Pacemaker's tools take for the cluster, in the folder `cluster`."""
    monkeypatch.chdir(tmp_path)
    (file := tmp_path / "cluster/cib.xml").parent.mkdir()
    # For the defaults too, Pacemaker 2.1 looks up the node that it runs on.
    (script := tmp_path / "crm_attribute").write_text(
        '#!/bin/sh\ncase $* in *rsc_defaults*) set -- --node oak "$@" ;; esac\n'
        f'exec {tools.find("crm_attribute")} "$@"\n'
    )
    script.chmod(0o755)
    (script := tmp_path / "crm_node").write_text("#!/bin/sh\necho oak\n")
    script.chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.defpath}:/usr/sbin")
    monkeypatch.setenv("CIB_file", str(file))
    monkeypatch.setenv("QUORATE_EDIT_ROOT", str(tmp_path / "root"))
    return file


@pytest.fixture
def follow(cib, quorate, monkeypatch):
    """Write all fixes of the CIB, run and undo them, and return the page up to its undo."""

    def run_line(line):
        monkeypatch.setattr("sys.argv", ["new/fixes/quorate-edit", *shlex.split(line)[1:]])
        assert cli.main() == 0, line

    def paste(part):
        for line, said in lines_of(part):
            run_line(line)
            if " -- " in line:
                assert_is_said(settle(cib), said, line)

    def follow(*only):
        original = meaning(etree.parse(cib).getroot())
        settings = {setting.rule for setting in node_settings.SETTINGS.values()}
        choices = [name for name, rule in RULES.items() if rule.fix and name not in settings]
        choices = only or choices
        quorate("check", "cluster", "--fixes=new", *(f"--choose={rule}" for rule in choices))
        if not Path("new").exists():
            return ""
        steps, undo = Path("new/fixes/steps.md").read_text().split("\n## Undo\n")
        paste(steps)
        assert meaning(etree.parse(cib).getroot()) == meaning(etree.parse("new/cib.xml").getroot())
        assert [fix.rule for fix in fixed_in("new", *choices).fixes] == []
        paste(undo)
        assert meaning(etree.parse(cib).getroot()) == original
        return steps

    return follow


def fixed_in(path, *chosen):
    [files] = clusters([Path(path)])
    return fixed(check(files, forecast=False), chosen)


def lines_of(part):
    """Return each line of the blocks for the CIB, with what the page says will follow it."""
    lines = []
    of_drbd = r"(?:On [^\n]*\n\n```sh\n[^`]* require loaded all-drbd\n[^`]*```\n\n)?"
    of_cib = rf"(?s)Pacemaker's configuration\n\n{of_drbd}On \w+:\n\n```sh\n(.*?)```"
    for block in re.findall(of_cib, part):
        for line in block.replace("\\\n", "").splitlines()[1:-1]:
            if line.startswith(REACTION):
                lines[-1][1].append(line.removeprefix(REACTION))
            elif not line.startswith("#") and line != WAIT:
                lines.append((line, []))
    return lines


def assert_is_said(actions, said, line):
    """The page names each action with the node where it ends, and no resource without one."""
    by_resource = {}
    for sentence in said:
        words, _, names = sentence.partition(": ")
        for name in names.split(", "):
            by_resource[name] = f"{by_resource.get(name, '')} {words}"
    failure = f"{line}\nsaid: {said}\ndone: {actions}"
    for action in actions:  # only a controller plans anew after a reload, and restarts the VM
        vm = action["resource"].partition(":")[0].removesuffix("-disk")
        is_planned = any(other["resource"] == vm for other in actions)
        if (action["action"], action.get("role")) == ("reload", "Promoted") and not is_planned:
            assert by_resource.pop(vm, " Restarts").startswith(" Restarts"), failure
    assert by_resource.keys() == {a["resource"].partition(":")[0] for a in actions}, failure
    for action in actions:
        words = by_resource[action["resource"].partition(":")[0]]
        assert re.search(WORDS[action["action"]], words), failure
        if action["action"] in ("start", "move", "migrate", "promote", "restart", "reload"):
            assert (action.get("dest") or action.get("node") or action["source"]) in words, failure


@pytest.mark.parametrize("seed", SEEDS)
def test_the_scheduler_does_what_the_page_says(seed, cib, follow):
    print(Cluster(seed).write(cib))
    follow()


def test_the_stickiness_comes_before_a_move_is_cleared(cib, follow):
    cluster = Cluster(seed=2)
    cluster.set(cluster.find("rsc_defaults"), "meta_attributes", "resource-stickiness", "0")
    cluster.locate("shop-home", "shop", "oak", "100")
    cluster.move("shop", "elm")
    cib.write_bytes(etree.tostring(cluster.root, pretty_print=True))
    settle(cib)
    page = follow("move-not-cleared", "guest-fails-back")
    assert page.index("shop resource-stickiness") < page.index("constraint cli-prefer-shop")
    assert "- Nothing stops, restarts or moves" in page


def test_a_meta_attribute_goes_to_the_primitive_and_not_to_its_clone(cib, follow):
    cluster = Cluster(seed=2)
    if cluster.by_id("shop-disks") is None:
        cluster.add_replica("shop")
    cluster.limit_failures("shop", "elm")
    cluster.set(cluster.by_id("shop-disks"), "meta_attributes", "interleave", "true")
    cib.write_bytes(etree.tostring(cluster.root, pretty_print=True))
    settle(cib)
    assert "meta shop-disk failure-timeout --to 1h" in follow()


def test_a_fix_that_turns_a_move_into_a_restart_is_written(cib, follow):
    cluster = Cluster(seed=2)
    cluster.set(cluster.find("rsc_defaults"), "meta_attributes", "resource-stickiness", "0")
    cluster.locate("shop-home", "shop", "oak", "100")
    cluster.standby("shop", "oak")
    cluster.quote_value("shop", "oak")
    cib.write_bytes(etree.tostring(cluster.root, pretty_print=True))
    settle(cib)
    page = follow("node-in-standby", "quotes-in-value")
    assert "meta shop resource-stickiness --to 200" in page
