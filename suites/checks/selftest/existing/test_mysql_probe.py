"""The probe of MariaDB finishes its login. `make testbed` holds it against the real server."""

import socket
from concurrent.futures import ThreadPoolExecutor

import pytest
from quorate.services import mysql_probe, probes
from quorate.target.inventory import Probed

GREETING = b"\x0a11.8.3-MariaDB\0"
DENIED = b"\xff\x15\x04#28000Access denied"
OTHER_METHOD = b"\xfecaching_sha2_password\0"


@pytest.mark.parametrize(
    ("packets", "problem"),
    [
        ([GREETING, DENIED], None),
        ([GREETING, OTHER_METHOD, DENIED], None),
        ([b"\xff\x69\x04Host 'probe' is blocked"], "error 1129: Host 'probe' is blocked"),
        ([GREETING, b"\xff\x10\x04#08004Too many"], "error 1040: Too many"),
        ([], "the connection ended before the login"),
    ],
)
@pytest.mark.parametrize("scheme", ["mysql", "tcp"])
def test_only_a_server_that_answers_the_login_is_up(packets, problem, scheme, monkeypatch):
    def serve():
        with server.accept()[0] as client:
            heard = []
            for number, packet in enumerate(packets):
                heard += [client.recv(999)[3]] if number else []
                client.sendall(len(packet).to_bytes(3, "little") + bytes([2 * number]) + packet)
            return heard

    with socket.create_server(("127.0.0.1", 0)) as server, ThreadPoolExecutor() as threads:
        port, heard = server.getsockname()[1], threads.submit(serve)
        if scheme == "tcp":
            monkeypatch.setattr(mysql_probe, "PORT", port)
        found = probes.problems({"db": Probed(probe=f"{scheme}://127.0.0.1:{port}")})
    assert (found.get("db"), heard.result()) == (problem, [1, 3][: max(0, len(packets) - 1)])
