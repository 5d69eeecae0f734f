"""A checkpoint is made of a healthy cluster with equal copies."""

import threading
from collections.abc import Mapping
from contextlib import nullcontext
from types import SimpleNamespace

import pytest
from quorate.build import living as module
from quorate.changes.change import Change
from quorate.errors import LabError
from quorate.lab import node_health
from quorate.lab.checkpoint import Unrestorable
from quorate.lab.lab_host import LabHost
from quorate.lab_time import Steady
from quorate.observe.agent_control import PORT
from quorate.plan.plan import Acceleration
from quorate.waiting import Timeout

Copies = Mapping[str, int | None]


@pytest.fixture
def making(living_cluster, verified, monkeypatch):
    """A healthy cluster of which a checkpoint can be made."""
    lab = living_cluster
    verified(None)
    lab.shell.answer("setsid python3", "boot 1795000000 started\n")
    lab.shell.answer("stonith_admin --cleanup.*; crm_resource --cleanup")
    lab.shell.answer("^sync$")
    monkeypatch.setattr(lab, "save", lambda stack: lab.done.append(f"save {len(stack)}"))
    return lab


def copies(making, *differ):
    """What comparing the copies finds, one time after the other."""
    found = iter(differ)

    def compare(_):
        making.done.append("compare")
        return next(found)

    return compare


def test_a_checkpoint_is_made_of_a_cluster_without_history_and_with_equal_copies(
    making, monkeypatch
):
    compare = copies(making, {"web": None, "shop": None})
    monkeypatch.setattr(LabHost, "compare_copies", compare)
    module._settle(making)
    module._save(making)
    assert making.done == ["verify 0:05:00", "verify", "compare", "save 21", "serving"]
    assert {node for node, command in making.shell.asked if "--cleanup" in command} == {"arbiter"}


def synced(lab):
    return sorted(node for node, command in lab.shell.asked if command == "sync")


def test_no_power_cut_undoes_the_build(making, monkeypatch):
    monkeypatch.setattr(LabHost, "compare_copies", copies(making, {"web": None, "shop": None}))
    module._settle(making)
    assert synced(making) == ["alpha", "arbiter", "bravo"]


def test_no_power_cut_undoes_a_change(making):
    making.shell.answer("touch")
    module._apply_changes(
        making, [Change(title="a file", nodes="touch /a")], making.plan, saves=False
    )
    commands = [command for _, command in making.shell.asked]
    assert synced(making) == ["alpha", "arbiter", "bravo"]
    assert "touch /a" not in commands[commands.index("sync") :]


def test_a_checkpoint_whose_guests_do_not_serve_is_none(making, verified):
    verified(Timeout("web does not answer"))
    with pytest.raises(Unrestorable, match="web does not answer"):
        module._save(making)


def test_in_a_checkpoint_the_agent_of_each_data_node_runs(making):
    module._save(making)
    agents = [(node, command) for node, command in making.shell.asked if "setsid" in command]
    assert {node for node, _ in agents} == {"alpha", "bravo"}
    assert all(f" 10.77.0.1 {PORT} drbd,domain " in command for _, command in agents)


def test_a_write_may_be_on_its_way_to_one_copy(making, monkeypatch, clock):
    begin_s = clock.now_s
    compare = copies(making, {"web": 4096, "shop": None}, {"web": None, "shop": None})
    monkeypatch.setattr(LabHost, "compare_copies", compare)
    module._settle(making)
    assert making.done.count("compare") == 2
    assert clock.now_s - begin_s == module.AGAIN.total_seconds()


@pytest.mark.parametrize(
    "differ",
    [{"web": 0, "shop": None}, {"web": None, "shop": 4096}, {"web": None}, {}],
    ids=["the first byte", "another guest", "one was not compared", "none was compared"],
)
def test_a_cluster_with_unequal_copies_has_not_settled(making, monkeypatch, clock, differ):
    begin_s = clock.now_s
    monkeypatch.setattr(LabHost, "compare_copies", lambda _: differ)
    with pytest.raises(Timeout, match="both copies of each disk are equal"):
        module._settle(making)
    assert clock.now_s - begin_s >= module.EQUAL.total_seconds()


def clocks_at(rate, lab, monkeypatch):
    """Let the nodes' clocks run at a rate, while no real time passes."""
    slept = threading.local()

    def now_s():
        return getattr(slept, "s", 0.0)

    def sleep(seconds):
        slept.s = now_s() + seconds

    def check(node, command, real=lab.shell.check, **options):
        if command == node_health.UPTIME:
            return f"{40 + now_s() * rate}\n"
        return real(node, command, **options)

    monkeypatch.setattr(node_health, "time", SimpleNamespace(monotonic=now_s, sleep=sleep))
    monkeypatch.setattr("quorate.lab_time.time", node_health.time)
    monkeypatch.setattr(lab.shell, "check", check)


def test_a_rate_that_does_not_apply_ends_the_build(making, monkeypatch):
    monkeypatch.setattr("quorate.lab_time._source", Steady(0.5))
    making.plan = making.plan.model_copy(update={"clock_rate": 0.5})
    clocks_at(0.5, making, monkeypatch)
    module._check_rate(making)
    clocks_at(1, making, monkeypatch)
    with pytest.raises(LabError, match=r"runs 2\.0 times as fast as the lab's; QEMU must"):
        module._check_rate(making)


@pytest.mark.parametrize(
    ("rate", "logged", "harm"),
    [(1, "eth0: up", ""), (0, "", "runs 0.0 times"), (1, "BUG: soft lockup", "logs: BUG: soft")],
)
def test_under_kvm_a_restore_that_harms_a_node_leaves_no_checkpoint(
    making, monkeypatch, rate, logged, harm
):
    making.accel, old = Acceleration.KVM, "WARNING: CPU: 0 at the boot\n"
    making.state.checkpoint.mkdir()
    making.shell.answer("^dmesg", old)
    monkeypatch.setattr(making, "save", lambda _: making.shell.answer("^dmesg", old + logged))
    clocks_at(rate, making, monkeypatch)
    with pytest.raises(Unrestorable, match=harm) if harm else nullcontext():
        module._save(making)
    assert making.state.checkpoint.exists() is (not harm)
