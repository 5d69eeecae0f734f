"""`tcp://` keeps working for a server that runs, but cannot pass the handshake of its port."""

import asyncio
import ssl
import subprocess
from contextlib import aclosing, closing
from datetime import timedelta

import pytest
from quorate import RefusedError
from quorate.plan.elements import Guest
from quorate.plan.probed import USUAL_PORTS, Probed
from quorate.services import port_only, probes

GUEST = Guest(address="127.0.0.1").named("it")


@pytest.fixture
def ask(monkeypatch):
    """Returns whether each of three probes found the server up, and the warnings."""
    said = []
    monkeypatch.setattr(probes.reporter, "say", said.append)

    async def ask(protocol, serve, scheme, tls):
        async with await asyncio.start_server(serve, "127.0.0.1", 0, ssl=tls) as server:
            port = server.sockets[0].getsockname()[1]
            monkeypatch.setitem(USUAL_PORTS, port, protocol)
            probe = Probed(probe=f"{scheme}://127.0.0.1:{port}")
            async with aclosing(probes.Probes({"it": probe})) as reader:
                return [await is_up(reader) for _ in range(3)], said

    return lambda protocol, serve, scheme="tcp", tls=None: asyncio.run(
        ask(protocol, serve, scheme, tls)
    )


async def is_up(reader):
    try:
        await reader.read(GUEST, lambda: None)
    except RefusedError:
        return False
    return True


def greets(*delays_s, line=b"220 mail\r\n"):
    """Return a server that waits so long for each client. The last delay stays."""
    left_s = [*delays_s]

    async def serve(_, writer):
        with closing(writer):
            await asyncio.sleep(left_s.pop(0) if left_s[1:] else left_s[0])
            writer.write(line)

    return serve


@pytest.fixture
def _impatient(monkeypatch):
    monkeypatch.setattr(probes, "PATIENCE", timedelta(seconds=0.5))
    monkeypatch.setattr(port_only, "LATEST_GREETING", timedelta(seconds=2))


@pytest.mark.usefixtures("_impatient")
def test_a_late_greeting_is_up_with_a_warning(ask):
    ups, [warning] = ask("smtp", greets(0.8))
    assert ups == [True] * 3
    assert warning.startswith("warning: it greets late, so its open port counts as up")


@pytest.mark.usefixtures("_impatient")
@pytest.mark.parametrize(
    ("server", "scheme", "ups"),
    [
        (greets(60), "tcp", [False] * 3),
        (greets(0.8, line=b"421 later\r\n"), "tcp", [False] * 3),
        (greets(0.8), "smtp", [False] * 3),
        (greets(0, 0.8), "tcp", [True, False, False]),
        (greets(0.8, 0, 0.8), "tcp", [False] * 3),
    ],
    ids=["hangs", "refuses", "named protocol", "slow after the first probe", "slow by chance"],
)
def test_no_other_slow_server_is_up(ask, server, scheme, ups):
    assert ask("smtp", server, scheme) == (ups, [])


@pytest.mark.parametrize("version", [ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3])
def test_redis_with_tls_is_up_with_a_warning(ask, tmp_path, version):
    key = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout pem"
    command = f"openssl req -x509 {key} -subj /CN=redis -out crt"
    subprocess.run(command.split(), cwd=tmp_path, check=True, capture_output=True)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(tmp_path / "crt", tmp_path / "pem")
    tls.maximum_version = version
    ups, [warning] = ask("redis", greets(0, line=b""), tls=tls)
    assert ups == [True] * 3
    assert "speaks TLS" in warning


def test_a_proxy_without_its_redis_is_down(ask):
    assert ask("redis", greets(0, line=b"")) == ([False] * 3, [])
