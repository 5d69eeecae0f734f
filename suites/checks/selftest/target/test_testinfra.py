"""testinfra over the harness's own shell."""

import time
from datetime import timedelta
from types import SimpleNamespace

import pytest
from quorate.target import vm_login
from quorate.target.shell import Unreachable
from quorate.target.testinfra_backend import host_of, host_of_vm
from quorate.waiting import Timeout


def test_a_node_is_asked_through_the_harness(lab):
    lab.shell.answer("systemctl is-active", "active\n", on="bravo")
    said = host_of(lab.plan.nodes["bravo"], lab.shell).run("systemctl is-active %s", "a b")
    assert (said.rc, said.stdout) == (0, "active\n")
    assert lab.shell.asked == [("bravo", "systemctl is-active 'a b'")]


def test_what_goes_wrong_is_told_as_it_was_said(lab):
    lab.shell.answer("false", code=4, stderr="no")
    said = host_of(lab.plan.arbitrator, lab.shell).run("false")
    assert (said.rc, said.stdout, said.stderr) == (4, "", "no")


def test_sudo_needs_no_sudo(lab):
    lab.shell.answer("id")
    host = host_of(lab.plan.arbitrator, lab.shell)
    with host.sudo("www-data"):
        host.run("id -u")
    assert lab.shell.asked[0][1] == "runuser -u www-data -- /bin/sh -c 'id -u'"


@pytest.mark.parametrize(("timeout", "error"), [(0.01, Timeout), (600, Unreachable)])
def test_a_command_that_outlasts_its_timeout_fails_and_a_lost_node_does_not(plan, timeout, error):
    def run(_node, _command, *, deadline):
        assert deadline == timedelta(seconds=timeout)
        time.sleep(0.02)  # longer than the short timeout
        raise Unreachable("alpha: no end")

    with pytest.raises(error, match="alpha: no end"):
        host_of(plan.arbitrator, SimpleNamespace(run=run)).check_output("sync", timeout=timeout)


def test_an_own_vm_is_asked_as_root_with_its_login(lab, monkeypatch):
    vm = lab.plan.guests["web"].model_copy(update={"login": "admin"})
    monkeypatch.setattr(vm_login, "_shell", lambda *_: lab.shell)
    lab.shell.answer("^sudo -n sh -c 'id -u'", "0\n", on="web")
    assert host_of_vm(vm).check_output("id -u", timeout=5) == "0"
