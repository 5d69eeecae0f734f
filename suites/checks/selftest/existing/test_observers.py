"""The probes of an inventory against servers on loopback, and the observers over SSH."""

import ssl
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest
from quorate import lab_time
from quorate.errors import InputError
from quorate.existing.agents import SshTransport
from quorate.existing.boot_log import BootLog
from quorate.observe.agents import NodeAgents
from quorate.record.events import Failure, NodeSample, PowerChange
from quorate.record.timeline import Timeline
from quorate.services import probes
from quorate.target.inventory import Probed, load_inventory

from suites.checks.selftest.existing.loopback import free_port


class Status(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(int(self.path[1:]))
        self.send_header("Location", "/500")
        self.end_headers()


def test_probes_tell_who_answers_and_follow_no_proxy_or_redirect(monkeypatch):
    closed = f"127.0.0.1:{free_port()}"
    monkeypatch.setenv("ALL_PROXY", f"http://{closed}")
    monkeypatch.setattr(probes, "PATIENCE", 30)
    with HTTPServer(("127.0.0.1", 0), Status) as server:
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        there = f"127.0.0.1:{server.server_port}"
        good = [f"http://{there}/200", f"http://{there}/302", f"tcp://{there}", "ping://127.0.0.1"]
        bad = [f"http://{there}/503", f"http://{closed}/", f"tcp://{closed}"]
        try:
            found = probes.silent({url: Probed(probe=url) for url in good + bad})
        finally:
            server.shutdown()
    assert [line.split()[0] for line in found] == bad


def test_https_needs_a_trusted_certificate(monkeypatch, tmp_path):
    monkeypatch.setattr(probes, "PATIENCE", 30)
    monkeypatch.setattr(probes, "_trusted", ssl.create_default_context)
    make = "openssl req -x509 -newkey ed25519 -nodes -keyout key -out cert -subj /CN=localhost"
    subprocess.run(make.split(), cwd=tmp_path, check=True)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(tmp_path / "cert", tmp_path / "key")
    with HTTPServer(("127.0.0.1", 0), Status) as server:
        server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        services = {"web": Probed(probe=f"https://localhost:{server.server_port}/200")}
        try:
            assert "SSL_CERT_FILE" in probes.silent(services)[0]
            monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "cert"))
            assert probes.silent(services) == []
        finally:
            server.shutdown()


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ("allow: [move]", "a fault needs at least one service"),
        ("allow: [all]", "allow.*write .*power-cut"),
        ("user: -oX", "user: found"),
        ("services: {'a;b': {probe: 'ping://h'}}", "write the name that crm_mon shows"),
        *(
            (f"services: {{a: {{probe: '{url}'}}}}", "services.a.probe: it.*; (write|remove)")
            for url in ("h", "tcp://h", "tcp://h:x", "ping://-f", "dns://h:53", "http://[")
        ),
    ],
)
def test_a_mistake_in_an_inventory_is_named(tmp_path, text, why):
    (tmp_path / "file").write_text(f"nodes: {{a: a}}\n{text}")
    with pytest.raises(InputError, match=why):
        load_inventory(tmp_path / "file")


def test_a_service_is_probed_by_its_own_read(monkeypatch):
    monkeypatch.setattr(probes, "PATIENCE", 30)
    monkeypatch.setattr("ftplib.FTP.port", free_port())
    found = probes.silent({"a": Probed(probe="ftp://127.0.0.1")})
    assert found == ["a does not answer at 127.0.0.1 (ConnectionRefusedError)"]


def test_an_unknown_service_is_named():
    services = {"a": Probed(probe="gopher://h"), "b": Probed(probe="dns://h", write=["sql"])}
    found = [line.partition(";")[0] for line in probes.mistakes(services)]
    assert found == ["services.a: no service 'gopher'", "services.b: no service 'sql'"]


def test_a_new_boot_id_is_a_loss_of_power_after_the_last_answer(target, shell, clock):
    timeline, last_s = Timeline(), lab_time.now_s()
    log = BootLog(target, timeline, after_s=60)
    shell.answer("boot_id", "first 500.0")
    log.collect()
    clock.sleep(100)
    shell.answer("boot_id", "second 30.0", on="alpha")
    shell.silent = {"bravo", "arbiter"}
    target.power.power_off("bravo")
    log.collect()
    found = {(one.node, one.change, one.at_s - last_s) for one in timeline.of(PowerChange)}
    assert found == {("alpha", "stopped", 0), ("alpha", "started", 70), ("bravo", "stopped", 0)}


def test_the_real_agent_reports_through_ssh(connect):
    target, timeline = connect(), Timeline()
    observers = NodeAgents(target, timeline, SshTransport), BootLog(target, timeline, after_s=60)
    for step in ("start", "stop", "collect"):
        for observer in observers:
            getattr(observer, step)()
    assert {one.node for one in timeline.of(NodeSample)} == {"alpha", "bravo"}
    assert not [*timeline.of(Failure), *timeline.of(PowerChange)]
