"""What the probes make of a server's first answers. `make servers` asks the real servers.

`CAPTURED` is from PostgreSQL 15 and 17, MariaDB 11.8, MySQL 9.6, and Debian 13's other servers.
"""

import socket
from concurrent.futures import ThreadPoolExecutor

import pytest
from quorate.plan.elements import Guest
from quorate.plan.probed import USUAL_PORTS, Probed
from quorate.services import mysql_probe, probes
from quorate.services.connection import ENDED, LOGIN_REFUSED, WRONG, refused

RECOVERS = (
    b"E\0\0\0\xafSFATAL\0VFATAL\0C57P03\0Mthe database system is not yet accepting connections\0"
    b"DConsistent recovery state has not been yet reached.\0Fpostmaster.c\0L2421\0"
    b"RProcessStartupPacket\0\0"
)
STOPS = (
    b"E\0\0\0kSFATAL\0VFATAL\0C57P03\0Mthe database system is shutting down\0"
    b"Fbackend_startup.c\0L292\0RBackendInitialize\0\0"
)
FULL = (
    b"E\0\0\0fSFATAL\0VFATAL\0C53300\0Msorry, too many clients already\0"
    b"Fbackend_startup.c\0L302\0RBackendInitialize\0\0"
)
NO_ENTRY = (
    b'E\0\0\0\xa2SFATAL\0VFATAL\0C28000\0Mno pg_hba.conf entry for host "127.0.0.1", user '
    b'"quorate-probe", database "postgres", no encryption\0Fauth.c\0L541\0RClientAuthentication\0\0'
)
MARIADB = (
    b"i\0\0\0\n11.8.10-MariaDB-0+deb13u1 from Debian\0\x03\0\0\0~zh}]67R\0\xfe\xff-\x02\0\xff\x81"
    b"\x15\0\0\0\0\0\0=\0\0\0ttg+<,fAOIa+\0mysql_native_password\0"
)
MYSQL = (
    b"I\0\0\0\n9.6.0\0\x1a\0\0\0Vl&'M\x0ftE\0\xff\xff\xe0\x02\0\xff\xdf\x15\0\0\0\0\0\0\0\0\0\0"
    b" -*\x1dIVL^\x0c(\t*\0caching_sha2_password\0"
)
OTHER_METHOD = b"&\0\0\x02\xfesha256_password\0\x0b/\r@!G5\x10K\x1a\x15\x13F2d9N\x16?|\0"
DENIED = (
    b"\xff\x15\x04#28000Access denied for user 'quorate-probe'@'127.0.0.1' (using password: NO)"
)
NO_ACCOUNT = b"B\0\0\0\xffj\x04Host '127.0.0.1' is not allowed to connect to this MySQL server"
NO_MASTER = b"-MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.\r\n"
DOVECOT = (
    b"* OK [CAPABILITY IMAP4rev1 LOGIN-REFERRALS ID ENABLE IDLE SASL-IR LITERAL+ AUTH=PLAIN] "
    b"Dovecot ready.\r\n"
)
TOO_OFTEN = b"421 4.7.0 mail.quorate.test Error: too many connections from 127.0.0.1\r\n"
# The server waits for the probe between two items.
CAPTURED = [
    ("postgresql", [b"", RECOVERS], "error 57P03"),
    ("postgresql", [b"", STOPS], "error 57P03"),
    ("postgresql", [b"", FULL], "error 53300"),
    ("postgresql", [b"", NO_ENTRY], ""),
    ("postgresql", [b"", b"R\0\0\0\x17\0\0\0\nSCRAM-SHA-256\0\0"], ""),
    ("mysql", [MARIADB, b"P\0\0\x02" + DENIED], ""),
    ("mysql", [MYSQL, OTHER_METHOD, b"P\0\0\x04" + DENIED], ""),
    ("mysql", [NO_ACCOUNT], ""),
    ("mysql", [b"\x17\0\0\0\xff\x10\x04Too many connections"], "error 1040: Too many connections"),
    ("redis", [b"", b"+PONG\r\n"], ""),
    ("redis", [b"", b"-NOAUTH Authentication required.\r\n"], ""),
    ("redis", [b"", b"-LOADING Redis is loading the dataset in memory\r\n"], "LOADING"),
    ("redis", [b"", NO_MASTER], "MASTERDOWN"),
    ("smtp", [b"220 mail.quorate.test ESMTP Postfix\r\n"], ""),
    ("smtp", [TOO_OFTEN], "answer 421"),
    ("ftp", [b"220 (vsFTPd 3.0.5)\r\n"], ""),
    ("ftp", [b"421 There are too many connected users, please try later.\r\n"], "answer 421"),
    ("imap", [DOVECOT], ""),
]
WRITTEN = [
    ("postgresql", [b"", RECOVERS[:20]], ENDED),
    ("postgresql", [b"", b"Ecould not fork new process for connection\n\0"], WRONG),
    ("mysql", [b"\x0a\0\0\0\xff\x69\x04blocked"], "error 1129: blocked"),
    ("mysql", [MARIADB, b"\x11\0\0\x02\xff\x10\x04#08004Too many"], "error 1040: Too many"),
    ("mysql", [b"\x02\0\0\0no"], WRONG),
    ("mysql", [b""], ENDED),
    ("redis", [b"", b"-ERR max number of clients reached\r\n"], "TooManyClients"),
    ("redis", [b"", b"-ERR unknown command 'PING'\r\n"], ""),
    ("redis", [b"", b"HTTP/1.1 400 Bad Request\r\n"], WRONG),
    ("redis", [b"", b""], ENDED),
    ("smtp", [b"220-wait\r\n"], ""),
    ("smtp", [b"554 5.7.1 Client host rejected\r\n"], ""),
    ("smtp", [b"554 No service here\r\n"], "answer 554"),
    ("smtp", [b""], ENDED),
    ("ftp", [b"120 Ready in 5 minutes\r\n"], "answer 120"),
    ("imap", [b"* OK Waiting for authentication process to respond..\r\n"], WRONG),
    ("imap", [b"* BYE shutting down\r\n"], WRONG),
    ("pop3", [b"+OK\r\n"], ""),
    ("pop3", [b"-ERR [SYS/TEMP] later\r\n"], WRONG),
]


@pytest.fixture
def server(monkeypatch):
    """It speaks no TLS, as if a lab's VM were asked."""
    monkeypatch.setattr(probes, "PATIENCE", 30)
    monkeypatch.setattr(mysql_probe, "login_at", {"127.0.0.1": mysql_probe.Login(False)}.get)
    with socket.create_server(("127.0.0.1", 0)) as listening:
        yield listening


def replayed(server, answers, ask, scheme):
    """Return the result of a probe, and what the server has heard."""

    def serve():
        with server.accept()[0] as client:
            server.shutdown(socket.SHUT_RDWR)  # a second look is refused
            heard = []
            for number, answer in enumerate(answers):
                heard += [client.recv(999)] if number else []
                client.sendall(answer)
            return heard

    with ThreadPoolExecutor() as threads:
        heard = threads.submit(serve)
        probe = Probed(probe=f"{scheme}://127.0.0.1:{server.getsockname()[1]}")
        return ask({"it": probe}), heard.result()


@pytest.mark.parametrize(
    ("protocol", "answers", "problem"),
    CAPTURED + WRITTEN,
    ids=lambda one: one if isinstance(one, str) else "",
)
@pytest.mark.parametrize("by_port", [False, True])
def test_only_a_server_that_serves_is_up(server, monkeypatch, protocol, answers, problem, by_port):
    if by_port:
        monkeypatch.setitem(USUAL_PORTS, server.getsockname()[1], protocol)
    found, heard = replayed(server, answers, probes.problems, "tcp" if by_port else protocol)
    assert found.get("it", "") == problem
    assert all(heard)


def test_the_login_to_mysql_is_finished_in_order(server):
    """Else the server would block this machine."""
    answers = [MYSQL, OTHER_METHOD, b"P\0\0\x04" + DENIED]
    _, heard = replayed(server, answers, probes.problems, "mariadb")
    assert [packet[3] for packet in heard] == [1, 3]


@pytest.mark.parametrize(
    ("method", "answer", "next_user"),
    [
        (b"client_ed25519", bytes(64), b"quorate-probe"),
        (b"parsec", b"", b"quorate-probe-1"),
        (b"sha256_password", b"", b"quorate-probe"),
    ],
)
def test_no_method_of_mariadb_counts_probe_after_probe(server, method, answer, next_user):
    switch = b"\xfe" + method + b"\0" + bytes(32)
    answers = [MARIADB, bytes([len(switch), 0, 0, 2]) + switch, b"P\0\0\x04" + DENIED]
    _, heard = replayed(server, answers, probes.problems, "mariadb")
    assert (heard[1][4:], mysql_probe.login_at("127.0.0.1").user) == (answer, next_user)


def test_a_server_that_demands_tls_gets_it_from_then_on(server):
    answers = [MARIADB, b"\x0d\0\0\x02\xff\x57\x0c#08004only"]
    assert replayed(server, answers, probes.problems, "mariadb")[0] == {}
    assert mysql_probe.login_at("127.0.0.1").wants_tls


def test_a_failed_handshake_names_the_probe_that_makes_none(server, monkeypatch):
    monkeypatch.setitem(USUAL_PORTS, server.getsockname()[1], "smtp")
    [line], _ = replayed(server, [b""], probes.silent, "tcp")
    assert line.endswith("write connect://HOST:PORT)")


def test_connect_makes_no_handshake(server, monkeypatch):
    monkeypatch.setitem(USUAL_PORTS, server.getsockname()[1], "smtp")
    assert replayed(server, [b""], probes.silent, "connect")[0] == []


@pytest.mark.parametrize(
    ("problem", "shown"),
    [
        *((same, same) for same in ("error 57P03", "LOADING", ENDED, LOGIN_REFUSED)),
        ("error 1129: Host 'secret' is blocked", "error 1129"),
    ],
)
def test_of_the_users_own_vm_only_the_code_is_shown(problem, shown):
    assert str(refused(Guest(address="192.0.2.50", image="db.raw"), problem)) == shown
