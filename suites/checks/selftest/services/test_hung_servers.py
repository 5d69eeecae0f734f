"""`tcp://` takes a server for up only if its process answers."""

import asyncio
import socket
import ssl
import struct
import subprocess
from contextlib import aclosing, closing
from datetime import timedelta

import pytest
from quorate import RefusedError
from quorate.plan.elements import Guest
from quorate.plan.probed import USUAL_PORTS, Probed
from quorate.services import handshakes, probes

GUEST = Guest(address="127.0.0.1").named("it")


@pytest.fixture
def ask(monkeypatch):
    """Returns whether each of three probes found the server up."""

    async def ask(protocol, serve, scheme, tls):
        # `async with` would wait until each hung server has answered.
        with closing(await asyncio.start_server(serve, "127.0.0.1", 0, ssl=tls)) as server:
            port = server.sockets[0].getsockname()[1]
            monkeypatch.setitem(USUAL_PORTS, port, protocol)
            probe = Probed(probe=f"{scheme}://127.0.0.1:{port}")
            async with aclosing(probes.Probes({"it": probe})) as reader:
                return [await is_up(reader) for _ in range(3)]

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


async def waits_for_a_request(reader, writer):
    with closing(writer):
        await reader.readline()


async def resets(_, writer):
    linger = struct.pack("ii", 1, 0)
    writer.get_extra_info("socket").setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, linger)
    writer.transport.abort()


async def resets_in_turn(reader, writer):
    await reader.read()
    await resets(reader, writer)


@pytest.mark.parametrize("server", [greets(0), greets(0.2), waits_for_a_request, resets_in_turn])
def test_a_server_of_any_protocol_is_up(ask, server):
    assert ask("", server) == [True] * 3


@pytest.mark.parametrize("protocol", sorted({*handshakes.HANDSHAKES} - {"connect"}))
@pytest.mark.parametrize("proxy", [greets(0, line=b""), resets], ids=["closes", "resets"])
def test_a_proxy_that_only_hangs_up_is_down(ask, protocol, proxy):
    assert ask(protocol, proxy) == [False] * 3


def test_a_proxy_that_first_tries_its_backend_is_down(ask):
    assert ask("", greets(0.02, line=b"")) == [False] * 3


@pytest.mark.usefixtures("_impatient")
def test_a_port_whose_server_never_accepts_is_down():
    with socket.create_server(("127.0.0.1", 0)) as hung:
        place = f"127.0.0.1:{hung.getsockname()[1]}"
        [line] = probes.silent(
            {one: Probed(probe=f"{one}://{place}") for one in ("tcp", "connect")}
        )
    assert line.startswith("tcp does not answer")
    assert line.endswith("keeps an empty connection open, write connect://HOST:PORT)")


@pytest.mark.usefixtures("_impatient")
@pytest.mark.parametrize(
    ("delays_s", "ups"),
    [([60], [False] * 3), ([0.8, 0.8, 60], [False] * 3), ([0.8, 0, 60], [False, True, False])],
)
def test_a_mail_server_is_up_only_while_it_greets_in_time(ask, delays_s, ups):
    assert ask("smtp", greets(*delays_s)) == ups


@pytest.fixture(params=[ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3])
def tls(request, tmp_path):
    key = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout pem"
    command = f"openssl req -x509 {key} -subj /CN=redis -out crt"
    subprocess.run(command.split(), cwd=tmp_path, check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "crt", tmp_path / "pem")
    context.maximum_version = request.param
    return context


@pytest.mark.parametrize(("line", "up"), [(b"+PONG\r\n", True), (b"-LOADING data\r\n", False)])
def test_redis_is_asked_through_its_tls(ask, tls, line, up):
    assert ask("redis", greets(0, line=line), tls=tls) == [up] * 3
