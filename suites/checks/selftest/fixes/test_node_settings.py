"""What a fix writes on a node is collected, checked, and given to the twin."""

import subprocess
from pathlib import Path

import pytest
from quorate.build.component import load_stack
from quorate.build.sides import Sides
from quorate.fixtures.stack.configuration import _wrappers
from quorate.gate.grown_limits import rows_of_limits
from quorate.judge.derived_limits import limits_of
from quorate.judge.limits import DEFAULT
from quorate.programs.quorate_edit.edit import digest
from quorate.site import node_settings
from quorate.site.collect import collect
from quorate.site.drbd.fence_peer import wrapper
from quorate.site.fixes.catalogue import precautions
from quorate.site.fixes.copy import Copy
from quorate.site.read.files import find
from quorate.site.read.source import decode
from quorate.site.secrets import masked
from quorate.site.site import Site

from suites.checks.selftest.site.example import edited
from suites.checks.selftest.site.twins import reported, twin_of

FIXED = {"start delay": 62, "OOMScoreAdjust": -900, "CPUWeight": 100}
FIXED |= {"min_ttl_ms": 1000, "sched_rr_timeslice_ms": 4, "tcp_mtu_probing": 1}
DELAY = "etc/systemd/system/corosync.service.d/wait.conf | | [Service]\\nExecStartPre=/bin/sleep 12"


def test_collect_fetches_each_line_of_the_fixes_and_no_other(tmp_path):
    site = Site(find(edited(tmp_path / "site")))
    edits = [edit for fix in precautions(site) for edit in fix.edits if edit.kind == "file"]
    for edit in edits:
        (file := tmp_path / edit.name[1:]).parent.mkdir(parents=True, exist_ok=True)
        file.write_text(f"{edit.new}Environment=KEY=hunter2\nExecStartPre=/bin/login hunter2\n")
    script = Path(collect.__file__).with_name("collect.sh").read_text()
    part = script[script.index("known=") :].replace(" /etc/", " etc/")
    shown = 'output() { shift; "$@"; }\n'
    done = subprocess.run(["sh", "-c", shown + part], cwd=tmp_path, capture_output=True, check=True)
    assert sorted(done.stdout.decode().split()) == sorted("".join(e.new for e in edits).split())

    copy = Copy(site)
    for edit in edits:
        copy.apply(edit)
    assert node_settings.settings_of(Site(copy.files())) == FIXED
    assert [*precautions(Site(copy.files()))] == []


@pytest.mark.parametrize(("nodes", "probing"), [(("east", "west"), 1), (("east", "third"), 0)])
def test_only_the_nodes_with_a_replica_decide_the_mtu_probing_of_a_twin(tmp_path, nodes, probing):
    files = (f"{node}/etc/sysctl.d/mtu.conf | | net.ipv4.tcp_mtu_probing = 1" for node in nodes)
    _, plan = twin_of(tmp_path, "THIRD", *files)
    assert plan.twin.tcp_mtu_probing == probing


def test_a_collected_wrapper_has_the_digest_of_the_installed_one():
    assert digest(decode(masked(wrapper(80)).encode(), "fence-peer")) == digest(wrapper(80))


@pytest.mark.parametrize(("nodes", "delay_s"), [(("east", "west"), 12), (("east",), 0)])
def test_the_twin_has_the_start_delay_of_the_worst_node(tmp_path, nodes, delay_s):
    _, plan = twin_of(tmp_path, *(f"{node}/{DELAY}" for node in nodes))
    assert plan.twin.start_delay_s == delay_s
    assert ("node_settings" in [one.name for one in load_stack(plan.stack)]) == bool(delay_s)
    assert ("start delay" in reported(plan)) != bool(delay_s)


def test_the_twin_runs_the_wrapper_that_each_node_has(tmp_path):
    own = wrapper(60) + "\n# mine\n"
    site = edited(tmp_path / "site", "WRAPPER")
    for node, text in (("east", own), ("west", "")):
        (site / node).mkdir()
        (site / node / "fence-peer").write_text(text)
    assert _wrappers(twin_of(tmp_path, "WRAPPER")[1]) == {"east": own}


def test_a_twin_with_drbds_script_has_no_wrapper_and_one_with_a_stand_in_says_so(tmp_path):
    assert _wrappers(twin_of(tmp_path / "stock")[1]) == {}
    _, plan = twin_of(tmp_path / "own", "drbd.res | /usr/lib/drbd/crm-fence-peer.sh | /opt/mine")
    assert {*_wrappers(plan)} == {"east", "west"}
    assert "Your own fence-peer handler does not run in the twin" in reported(plan)


@pytest.mark.parametrize(("delay_s", "limit_s"), [(12, 70), (62, 112)])
def test_a_start_delay_beyond_the_boot_adds_to_the_limit_of_a_return(tmp_path, delay_s, limit_s):
    """A sound node needs 16 s after its delay. One that resyncs at 250 KiB/s must still fail."""
    for side in ("old", "new"):
        (tmp_path / side).mkdir()
    drop_in = DELAY.replace("sleep 12", f"sleep {delay_s}")
    _, plain = twin_of(tmp_path / "old")
    _, delayed = twin_of(tmp_path / "new", f"east/{drop_in}", f"west/{drop_in}")
    of_a_gate = Sides((), plain, delayed, is_built=True).timers
    for timers in (delayed.topology.timers, of_a_gate):
        assert limits_of(timers)["power_cut"]["hit"]["redundant_again_s"] == limit_s
        slow_resync_s = 20 * 1024 / 250
        assert timers.boot_s + 16 < limit_s < timers.boot_s + slow_resync_s
    rows = rows_of_limits(Sides((), plain, delayed, is_built=True), DEFAULT)
    assert any("42 s longer to return" in row.text for row in rows) == (limit_s == 112)
