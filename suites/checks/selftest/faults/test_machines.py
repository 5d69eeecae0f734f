"""Faults of whole machines: at the hypervisor, and until the next boot."""

import pytest
from quorate import CarrierLoss, Fencing, KernelCrash, PowerOff, RealTimeLoad, Shutdown
from quorate.plan.plan import NETWORKS, RINGS
from quorate.target.shell import ShellError
from quorate.waiting import Timeout

from suites.checks.selftest.faults.examples import ALL, HOST, PEER

MARK = "run/quorate.boot"
HANGING = [KernelCrash(HOST, "panic"), RealTimeLoad(HOST)]


@pytest.mark.parametrize(
    "name", ["power cut of alpha", "freeze of alpha", "carrier loss of alpha on backplane and lan"]
)
def test_a_fault_of_the_hypervisor_bites_until_it_is_lifted(name, target):
    fault = ALL[name]
    seen = [(fault.bites(target), fault.gone(target))]
    for act in (fault.inject, fault.inject, fault.lift, fault.lift):
        act(target)
        seen.append((fault.bites(target), fault.gone(target)))
    healthy, harmed = (False, True), (True, False)
    assert seen == [healthy, harmed, harmed, healthy, healthy]


def test_a_power_cut_hits_its_victim_only(target):
    PowerOff(HOST).inject(target)
    assert [name for name, on in target.power.powered.items() if not on] == [HOST.name]


@pytest.mark.parametrize("networks", [RINGS, ("lan",), NETWORKS], ids=" and ".join)
def test_only_the_named_links_are_down(networks, target):
    CarrierLoss(HOST, networks).inject(target)
    assert target.links.pulled == {(HOST.name, network) for network in networks}


@pytest.mark.parametrize("network", RINGS)
def test_a_carrier_loss_with_one_link_up_neither_bites_nor_is_gone(target, network):
    CarrierLoss(HOST, (network,)).inject(target)
    both = CarrierLoss(HOST, RINGS)
    assert (both.bites(target), both.gone(target)) == (False, False)


def test_links_of_other_networks_and_nodes_are_none_of_its_business(target):
    CarrierLoss(HOST, ("mgmt",)).inject(target)
    CarrierLoss(PEER, RINGS).inject(target)
    assert CarrierLoss(HOST, RINGS).gone(target)
    assert not CarrierLoss(HOST, RINGS).bites(target)


def test_a_shutdown_bites_from_its_beginning_until_the_node_is_on_again(site):
    fault = Shutdown(HOST)
    assert not fault.bites(site)
    fault.inject(site)
    assert fault.bites(site)
    site.shell.silent.add(HOST.name)
    site.power.power_off(HOST.name)
    assert (fault.bites(site), fault.gone(site)) == (True, False)
    fault.lift(site)
    assert fault.gone(site)


def test_no_proof_waits_for_the_answer_of_a_node_that_is_off(site, machine):
    site.power.power_off(HOST.name)
    assert Shutdown(HOST).bites(site)
    assert machine.asked == []


@pytest.mark.usefixtures("clock")
def test_a_shutdown_that_does_not_end_is_named(target):
    with pytest.raises(Timeout, match="alpha is off"):
        Shutdown(HOST).lift(target)


def test_a_person_fences_a_node_that_boots_anew(site, machine):
    fault = Fencing(HOST)
    machine.install(
        "stonith_admin", f'[ "$*" = "--reboot alpha --timeout 60" ] && cp {MARK} fenced'
    )
    fault.inject(site)
    assert [name for name, _ in machine.asked] == ["alpha", "arbiter"]
    assert (fault.bites(site), fault.gone(site)) == (False, False)
    (machine.root / MARK).unlink()
    fault.lift(site)
    assert (fault.bites(site), fault.gone(site)) == (True, True)


@pytest.mark.timeout(10)
@pytest.mark.parametrize(("how", "key"), [("panic", "c\n"), ("reset", "b\n")])
def test_a_kernel_crashes_by_a_magic_request(site, machine, how, key):
    KernelCrash(HOST, how).inject(site)  # type: ignore[arg-type]
    assert machine.read("proc/sysrq-trigger") == key  # waits until it is written
    assert machine.read("proc/sys/kernel/sysrq") == "1\n"
    assert (machine.root / MARK).exists()


def test_a_kernel_that_cannot_crash_is_named(site, machine):
    (machine.root / "proc/sys/kernel/sysrq").unlink()
    (machine.root / "proc/sys/kernel/sysrq").mkdir()
    with pytest.raises(ShellError, match=r"alpha: `touch .*Is a directory"):
        KernelCrash(HOST, "panic").inject(site)


def test_a_real_time_load_starts_after_the_answer_and_bites_a_node_that_still_answers(
    site, machine
):
    fault = RealTimeLoad(HOST)
    fault.inject(site)
    started = machine.read("started").splitlines()
    assert {"--on-active=1", "--property=CPUSchedulingPriority=99"} <= {*started}
    assert "seq $(nproc)" in started[-1]
    assert (fault.bites(site), fault.gone(site)) == (True, False)
    machine.install("ps", "echo '     - sh'")
    assert not fault.bites(site)


@pytest.mark.parametrize("fault", HANGING, ids=lambda fault: fault.name)
def test_a_hanging_node_has_booted_anew_when_its_mark_is_gone(site, machine, fault):
    machine.install("ps", "")
    machine.write(MARK, "")
    assert (fault.bites(site), fault.gone(site)) == (False, False)
    (machine.root / MARK).unlink()
    assert (fault.bites(site), fault.gone(site)) == (True, True)
    machine.silent.add(HOST.name)
    assert (fault.bites(site), fault.gone(site)) == (True, False)


@pytest.mark.usefixtures("clock")
def test_a_node_that_was_not_fenced_gets_its_power_anew(site):
    changes: list[tuple[str, str]] = []

    def note(node, change):
        changes.append((node, change))
        if change == "started":
            site.shell.silent.clear()

    site.power.subscribe(note)
    site.shell.silent.add(HOST.name)
    KernelCrash(HOST, "panic").lift(site)
    assert changes == [("alpha", "stopped"), ("alpha", "started")]


@pytest.mark.parametrize("boots_for_s", [0, 30])
def test_a_node_that_has_booted_or_still_boots_keeps_its_power(site, clock, boots_for_s):
    if boots_for_s:
        site.shell.silent.add(HOST.name)
        clock.after(boots_for_s, site.shell.silent.clear)
    site.power.subscribe(lambda *_: pytest.fail("its power was changed"))
    KernelCrash(HOST, "panic").lift(site)
