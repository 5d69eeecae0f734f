"""What `check` announces is what `--fixes` writes, and the page says all that its steps do."""

import re
import shlex
from pathlib import Path

import pytest
from lxml import etree
from quorate.programs.quorate_edit.edit import Edit
from quorate.site import versions
from quorate.site.collect.collect import save_visits
from quorate.site.fixes import folder
from quorate.site.fixes.commands import command_for
from quorate.site.read.files import find
from quorate.site.site import Site

from suites.checks.selftest.fixes.drawn import Cluster, settle
from suites.checks.selftest.fixes.node import Node
from suites.checks.selftest.site.collected import visits
from suites.checks.selftest.site.example import EXAMPLE, edited

pytestmark = pytest.mark.programs
SBD = ("QDEVICE", "WATCHDOG", "sbd | =35 | =5", "crm.txt | timeout=70 | timeout=10")


@pytest.fixture(autouse=True)
def _in_a_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def saved(cluster):
    (file := Path("cluster/cib.xml")).parent.mkdir()
    file.write_bytes(etree.tostring(cluster.root, pretty_print=True))
    return file


def words(result):
    return " ".join(result.out.split())


def written_rules():
    return {fix.rule for fix in folder.read(Path("new")).fixes}


def test_a_node_that_was_lost_before_refuses_no_fix_and_gets_no_step(quorate):
    cluster = Cluster(seed=2)
    cluster.give_up_fencing("shop", "oak")
    cluster.remove("shop-home")
    settle(file := saved(cluster))
    cib = etree.parse(file)
    cib.find("status/node_state").attrib.update({"in_ccm": "false", "crmd": "offline"})
    cib.getroot().set("have-quorum", "0")
    cib.write(file)
    assert "for 1 of these findings" in words(quorate("check", "cluster"))
    quorate("check", "cluster", "--fixes", "new")
    assert written_rules() == {"fencing-gives-up"}
    assert set(re.findall(r"\nOn (\w+):", Path("new/fixes/steps.md").read_text())) == {"elm"}


def test_a_page_of_notes_gets_all_its_commands_and_no_promise_of_steps(quorate):
    disks = "".join(
        f"pcs resource create d{n} Filesystem device=/dev/sdb{n} directory=/d{n} fstype=xfs "
        "op stop timeout=5s\n"
        for n in range(10)
    )
    Path("notes.md").write_text(f"We have set it up like this.\n\n```\n{disks}```\n")
    announced = words(quorate("check", "notes.md"))
    assert ("--fixes" in announced, "update d9 op stop" in announced) == (False, True)
    written = words(quorate("check", "notes.md", "--fixes", "new"))
    assert "no fix was written" in written
    assert "update d9 op stop" in written


def test_no_fix_is_written_whose_reload_would_load_another_edit(quorate):
    mistakes = ("*/etc/drbd.d/web.res | ko-count 3; | ko-count 9; max-buffers 9000;",)
    save_visits(visits(*mistakes), Path("cluster"))
    out = words(quorate("check", "cluster", "--fixes", "new"))
    assert "would also load what drbd-not-adjusted reports" in out
    assert not re.search(r"also clear: [^[]*\[drbd-not-adjusted\]", out)


def test_the_page_names_the_standby_and_a_repeated_block_ends_only_its_own(quorate, tmp_path):
    cluster = edited(Path("cluster"), *SBD)
    out = words(
        quorate("check", "cluster", "--fixes=home", "--choose=watchdog-before-quorum-device")
    )
    assert "each node goes into standby" in out
    assert "Nothing stops" not in out

    [restart] = re.findall(
        r"```sh\n([^`]*take-out[^`]*)```", Path("home/fixes/steps.md").read_text()
    )[:1]
    node = Node(Site(find(cluster)), cluster.resolve(), tmp_path / "home")
    restart = restart.replace("/etc/default/sbd", str(node.files / "sbd"))
    restart = restart.replace("/run/sbd.pid", str(pid_file := tmp_path / "sbd.pid"))
    node.put("../fixes/quorate-safe", '#!/bin/sh\n[ "$1" != --bring-back ]\n')
    assert node.shell(restart).returncode == 1
    assert "systemctl start corosync pacemaker" in node.calls
    assert 'name="standby"' in node.cib.read_text()

    pid_file.touch()
    node.put("../fixes/quorate-safe", "#!/bin/sh\n")
    assert node.shell(restart).returncode == 0
    assert node.calls.count("systemctl start corosync pacemaker") == 1
    assert 'name="standby"' not in node.cib.read_text()


def test_a_name_with_a_code_fence_makes_no_block(quorate):
    cluster = Cluster(seed=2)
    cluster.give_up_fencing("shop", "oak")
    cluster.option("cluster-name", "x\n\n```sh\nreboot\n```\n<b>[a](b)")
    saved(cluster)
    quorate("check", "cluster", "--fixes", "new")
    page = Path("new/fixes/steps.md").read_text()
    assert all(block.startswith("( set") for block in page.split("\n```sh\n")[1:])
    assert r"\<b\>\[a\](b)" in page.partition("\n")[0]


def test_pcs_gets_no_operation_of_a_fence_device():
    cluster = Cluster(seed=2)
    cluster.by_id("shop-watch-0").set("id", "shop-monitor-interval-30s")
    site = Site(find(saved(cluster)))
    typed = {
        owner: shlex.join(command_for(site, Edit("op", owner, "monitor/9s", "", "interval=9s")))
        for owner in ("shop", "fence-oak")
    }
    assert typed["shop"].startswith("pcs resource op add shop")
    assert typed["fence-oak"].startswith("cibadmin --modify")


@pytest.mark.parametrize(
    ("rest", "major"), [("", 8), (" (compat 8.4) core: 9.3.4", 9)], ids=["8.4", "9 in Linux"]
)
def test_drbd_9_may_call_itself_8_4_11(rest, major):
    cluster = edited(Path("cluster"), f"drbd | | version: 8.4.11 (api:1/proto:86-122){rest}")
    assert versions.drbd(Site(find(cluster)))[0] == major


def test_a_stopped_bmc_is_started_and_its_shared_power_is_named(quorate):
    stopped = "crm.txt | op monitor interval=1h | op monitor interval=1h meta target-role=Stopped"
    edited(Path("cluster"), "crm.txt | fence_apc | fence_ipmilan", stopped)
    out = words(quorate("check", "cluster", "--fixes=new", "--choose=fence-device-stopped"))
    assert "fence-device-stopped" in written_rules()
    assert re.search(r"bring this finding to light: [^[]*\[fence-device-shares-power\]", out)


def test_check_names_the_rule_of_each_fix_that_it_would_write(quorate, tmp_path):
    announced = quorate("check", EXAMPLE, "-v").out
    quorate("check", EXAMPLE, "--fixes", tmp_path / "new", "--choose", "all")
    rules = [fix.rule for fix in folder.read(tmp_path / "new").fixes]
    assert "cpu-weight-missing" in rules
    assert [rule for rule in rules if f"[{rule}]" not in announced] == []


def test_a_mistake_that_a_script_adds_is_fixed_in_that_script(quorate):
    line = "crm_attribute --name stonith-max-attempts --update 5"
    edited(Path("cluster"), f"later.sh | | #!/bin/sh\\n{line}")
    quorate("check", "cluster", "--fixes=new")
    assert "fencing-gives-up" in written_rules()
    assert Path("new/later.sh").read_text().endswith("stonith-max-attempts=INFINITY\n")
