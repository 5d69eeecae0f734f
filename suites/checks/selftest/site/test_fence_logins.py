"""Debian's fence_vmware_rest on three nodes, and a server on loopback that counts its logins."""

import json
import os
import re
import time
from base64 import b64decode
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread
from types import SimpleNamespace

import pytest
from lxml import etree
from quorate.night.inputs import Request
from quorate.night.origin import Origin
from quorate.site.collect import collect, fence_logins
from quorate.site.site import Site

from suites.checks.selftest.site.collected import visits

pytestmark = pytest.mark.programs
NODES = "alpha", "bravo", "arbiter"
SSH = """script=$(cat)
case $script in
*'answer running/fence-status.out'*)
    printf 'id() { echo 0; }\\n%s\\n' "$script" | no_proxy='*' CIB_file=cib.xml sh ;;
*what_runs) cat $1 ;;
esac"""
"""A node gives its captured files. Only the logins are real."""
ON, REFUSED = (0, "Status: ON"), (1, "Unable to connect/login to fencing device")


class Hypervisor(BaseHTTPRequestHandler):
    def do_POST(self):
        is_right = b64decode(self.headers["Authorization"].split()[1]) == b"fencer:current-word"
        self.server.logins.append(is_right)
        time.sleep(self.server.delays_s.pop() if self.server.delays_s else 0)
        self.answer("session", 200 if is_right else 401)

    def do_GET(self):
        self.answer([{"vm": "vm-1", "power_state": "POWERED_ON"}])

    def do_DELETE(self):
        self.answer("")

    def answer(self, value, status=200):
        self.send_response_only(status)
        self.end_headers()
        self.wfile.write(json.dumps({"value": value}).encode())


def cluster(started="1", **params):
    """Return the lab's nodes. Their three fence devices share one account."""
    read = visits("*/running/paths.out | /fence_virt | /fence_vmware_rest")
    cib = etree.fromstring(next(one.files["cib.xml"] for one in read if "cib.xml" in one.files))
    for one in cib.iterfind(".//*[@type='fence_virt']"):
        one.set("type", "fence_vmware_rest")
        for operation in one.iterfind("lrm_rsc_op"):
            operation.set("last-rc-change", started)
    for node in NODES:
        settings = cib.find(f".//*[@id='fence-{node}-settings']")
        del settings[:]
        own = {"ip": "127.0.0.1", "username": "fencer", "pcmk_host_list": node, **params}
        for name, value in own.items():
            etree.SubElement(settings, "nvpair", id=f"{node}-{name}", name=name, value=value)
    cib.set("validate-with", "none")
    for one in read:
        one.files["cib.xml"] = etree.tostring(cib, encoding="unicode")
    return read


@pytest.fixture(autouse=True)
def _own_state(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))


@pytest.fixture
def device(tmp_path):
    def configure(**params):
        for one in cluster(ipport=str(server.server_port), **params):
            parts = {"node": one.node, **one.files}.items()
            (tmp_path / one.node).write_text("".join(f"\0{name}\0{text}" for name, text in parts))
            (tmp_path / "cib.xml").write_text(one.files["cib.xml"])

    if not os.access("/usr/sbin/fence_vmware_rest", os.X_OK):
        pytest.skip("Debian 13 has the agent in the package fence-agents-vmware-rest")
    (tmp_path / "ssh").write_text(SSH)
    with ThreadingHTTPServer(("127.0.0.1", 0), Hypervisor) as server:
        server.logins, server.delays_s, server.configure = [], [], configure
        Thread(target=server.serve_forever, args=(0.01,)).start()
        yield server
        server.shutdown()


@pytest.fixture
def clock(monkeypatch):
    now = SimpleNamespace(s=1e9, strftime=time.strftime, localtime=time.localtime)
    now.time = now.monotonic = lambda: now.s
    monkeypatch.setattr(fence_logins, "time", now)
    return now


@pytest.mark.usefixtures("clock")
def test_a_stale_password_costs_one_login_and_alerts_until_it_is_corrected(device, quorate):
    call = "monitor", *NODES, "--ssh=sh ssh", "--timeout=300", "-v"
    device.configure(password="former-word")
    first, second = quorate(*call), quorate(*call)
    assert (first.code, second.out, device.logins) == (2, first.out, [False])
    assert "CRITICAL [fence-device-unreachable fence-alpha,arbiter" in first.out
    assert f"not tried after a failure on bravo: {REFUSED[1]}; no login before" in first.out
    assert "former-word" not in first.out

    # Under Pacemaker, a login may take longer than the agent's own timeouts.
    device.configure(password="current-word", shell_timeout="1", started="2")
    device.delays_s.append(1.2)
    assert quorate(*call).out.startswith("QUORATE OK")
    assert device.logins[1:] == [True] * 6


def test_no_login_while_a_node_is_unclean(device, quorate, tmp_path):
    device.configure(password="current-word")
    for file in (tmp_path / name for name in NODES):
        file.write_text(re.sub(r'in_ccm="\w+"', 'in_ccm="false"', file.read_text(), count=1))
    done = quorate("monitor", *NODES, "--ssh=sh ssh", "--timeout=300", "-v")
    assert (fence_logins.BUSY[1] in done.out, device.logins) == (True, [])


def test_nor_if_a_fencing_begins_after_the_nodes_were_read(device, quorate, tmp_path, monkeypatch):
    device.configure(password="current-word")
    program = tmp_path / "stonith_admin"
    program.write_text("""#!/bin/sh\necho '<fence_event status="pending"/>'""")
    program.chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    call = "monitor", *NODES, "--ssh=sh ssh", "--timeout=300"
    assert (quorate(*call).code, device.logins) == (3, [])
    program.unlink()
    assert quorate(*call).code == 0


@pytest.mark.parametrize(("status", "is_busy"), [("pending", True), ("success", False)])
def test_nor_while_a_fencing_is_pending(status, is_busy):
    read = visits(f'bravo/running/fencings.out | | <fence_event target="a" status="{status}"/>')
    assert fence_logins.is_fencing(Site(collect.as_files(read, "lab"))) == is_busy


def test_collect_on_request_and_a_nightly_run_make_no_login(device, quorate, tmp_path):
    device.configure(password="former-word")
    assert quorate("collect", *NODES, "--ssh=sh ssh", "--no-fence-status").code == 0
    ini = f"addopts = --quorate-plan=twin\nquorate_nodes = {' '.join(NODES)}\nquorate_ssh = sh ssh"
    (tmp_path / "pytest.ini").write_text(f"[pytest]\n{ini}\n")
    origin = Origin.of(Request(tmp_path))
    assert (origin._collect_from_nodes(), device.logins) == ([], [])
    quorate("collect", *NODES, "--ssh=sh ssh", "--into=asked")
    assert device.logins == [False]


@pytest.fixture
def timer(clock):
    """Call every two minutes. Return each call's answers, and the minutes of the failed logins."""
    site = Site(collect.as_files(cluster(password="a"), "lab"))

    def run(minutes, result, askers=NODES, login_s=0):
        [questions] = fence_logins.by_account(site, askers).values()
        calls, failed = [], []

        def ask(question):
            assert question.asker != question.target
            clock.s += login_s
            failed.extend([2 * len(calls)] * (result(question) != ON))
            return result(question)

        for _ in range(minutes // 2):
            calls.append(fence_logins.answers(site, questions, ask, len(NODES) // len(askers)))
            clock.s += 120
        return calls, failed

    return run


@pytest.mark.parametrize("failure", [REFUSED, fence_logins.LATE])
def test_no_hour_has_more_than_two_failed_logins(timer, failure):
    calls, failed = timer(180, lambda _: failure)
    assert failed == [0, 2, 62, 64, 124, 126]
    assert all([code for code, _ in one.values()] == [failure[0]] * 6 for one in calls)


def test_nodes_that_each_run_the_timer_share_the_failures(timer):
    assert timer(200, lambda _: REFUSED, askers=["alpha"])[1] == [0, 92, 184]


def test_a_busy_device_alerts_for_one_call(timer):
    timer(2, lambda _: REFUSED)
    assert [*timer(2, lambda _: ON)[0][0].values()] == [ON] * 6


def test_the_second_call_shows_that_only_one_node_is_locked_out(timer):
    calls, failed = timer(60, lambda one: REFUSED if one.asker == "bravo" else ON)
    assert failed == [0, 2]
    for call in calls[1:]:
        assert {one.asker for one, result in call.items() if result != ON} == {"bravo"}


def test_a_slow_device_gets_one_login_from_each_node(timer):
    [call], _ = timer(2, lambda _: ON, login_s=6)
    assert sorted(one.asker for one in call) == sorted(one.target for one in call) == sorted(NODES)


def test_the_named_file_ends_the_pause(timer, tmp_path):
    calls, _ = timer(10, lambda _: REFUSED)
    (tmp_path / calls[-1].popitem()[1][1].partition("you delete ")[2]).unlink()
    assert {*timer(2, lambda _: ON)[0][0].values()} == {ON}


def test_no_login_is_made_that_could_not_be_counted(timer, tmp_path):
    (tmp_path / "state").touch()
    [call], failed = timer(2, lambda _: REFUSED)
    [(code, said)] = {*call.values()}
    assert (failed, code) == ([], 124)
    assert said.endswith("set XDG_STATE_HOME")
