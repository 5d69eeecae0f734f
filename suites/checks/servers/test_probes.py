"""What the probes make of real servers that start, recover, stop, are full or are read-only."""

import socket
import subprocess
from contextlib import ExitStack
from datetime import timedelta

import pytest
from quorate import RefusedError
from quorate.plan.probed import Probed
from quorate.services import probes
from quorate.waiting import wait_for

pytestmark = pytest.mark.slow

SETTINGS = "etc/postgresql/*/main/conf.d/lab.conf"
HOSTS = "etc/postgresql/*/main/pg_hba.conf"
POSTGRESQL, MYSQL = "tcp://127.0.0.1:5432", "tcp://127.0.0.1:3306"
REDIS = "tcp://127.0.0.1:6379"
CERTIFICATE = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=db -keyout - -out -"
NAMED = "192.0.2.7"
STRICT = """[mysqld]
{}
require_secure_transport = {}
skip_name_resolve = 0
max_connect_errors = 10
ssl = 1
ssl_cert = /etc/mysql/db.pem
ssl_key = /etc/mysql/db.pem
"""


def problem(probe):
    """Return what one probe finds, or ""."""
    return probes.problems({"it": Probed(probe=probe)}).get("it", "")


def comes_to(probe, begin):
    """Wait until a probe's problem begins so, or until there is none."""
    fits = (lambda seen: seen.startswith(begin)) if begin else (lambda seen: not seen)
    wait_for(begin or "it is up", lambda: problem(probe), fits, within=timedelta(seconds=40))


@pytest.mark.parametrize("kind", ["postgresql"])
def test_postgresql_is_down_while_it_recovers_and_up_as_a_hot_standby(idle, changed):
    """A standby without a primary stays in its recovery."""
    [data] = idle.root.glob("var/lib/postgresql/*/main")
    changed(str((data / "standby.signal").relative_to(idle.root)), "")
    changed(SETTINGS, "hot_standby = off")
    idle.launch()
    comes_to(POSTGRESQL, "error 57P03")
    assert (problem("connect://127.0.0.1:5432"), problem(POSTGRESQL)) == ("", "error 57P03")
    idle.stop()

    changed(SETTINGS, "hot_standby = on")
    idle.start()
    assert problem(POSTGRESQL) == problem("postgresql://127.0.0.1") == ""
    with idle.client() as client, pytest.raises(RefusedError, match="ReadOnlySqlTransaction"):
        client.write("entry")


@pytest.mark.parametrize("kind", ["postgresql"])
def test_postgresql_is_down_while_it_waits_for_its_last_client(server):
    """That is its smart shutdown."""
    with server.client() as client:
        client.read()
        server.run("kill $(cat /dev/shm/postgresql.pid)")
        comes_to(POSTGRESQL, "error 57P03")


@pytest.mark.parametrize("method", ["trust", "scram-sha-256", "reject"])
@pytest.mark.parametrize("kind", ["postgresql"])
def test_postgresql_is_up_whether_or_not_the_probe_could_log_in(idle, changed, method):
    """The probe has no account."""
    changed(HOSTS, f"host all quorate-probe all {method}")
    idle.start()
    assert problem(POSTGRESQL) == problem("postgresql://127.0.0.1:5432") == ""


@pytest.mark.parametrize(("kind", "port"), [("postgresql", 5432), ("mariadb", 3306)])
def test_a_database_without_a_free_connection_is_down(idle, changed, kind, port):
    """It is up again when its clients have left."""
    if kind == "postgresql":
        changed(SETTINGS, "max_connections = 5\nmax_wal_senders = 0\nmax_worker_processes = 0")
    else:
        changed("etc/mysql/conf.d/own.cnf", "[mysqld]\nmax_connections = 10")
    idle.start()
    with ExitStack() as clients:
        for _ in range(80):
            clients.enter_context(socket.create_connection(("127.0.0.1", port)))
        comes_to(f"tcp://127.0.0.1:{port}", "error 53300" if port == 5432 else "error 1040")
    comes_to(f"tcp://127.0.0.1:{port}", "")


@pytest.mark.parametrize("kind", ["mariadb"])
def test_mariadb_is_up_for_a_host_without_an_account_and_never_blocks_it(server):
    """It greets such a host with error 1130."""
    server.run("mariadb --skip-ssl -e 'RENAME USER quorate TO quorate@app; FLUSH PRIVILEGES'")
    server.run("mariadb --skip-ssl -e 'SET GLOBAL max_connect_errors = 3'")
    try:
        with socket.create_connection(("127.0.0.1", 3306)) as bare:
            assert int.from_bytes(bare.recv(99)[5:7], "little") == 1130
        assert {problem(MYSQL) for _ in range(10)} == {""}
    finally:
        server.run("mariadb --skip-ssl -e 'RENAME USER quorate@app TO quorate'")


@pytest.mark.parametrize("kind", ["mariadb"])
def test_mariadb_is_down_until_its_start_has_ended(idle, changed):
    """It listens before it runs its init_file."""
    changed("etc/mysql/start.sql", "DO SLEEP(600);")
    changed("etc/mysql/conf.d/own.cnf", "[mysqld]\ninit_file = /etc/mysql/start.sql")
    idle.launch()
    comes_to("connect://127.0.0.1:3306", "")
    assert problem(MYSQL) == "TimeoutError"


@pytest.mark.parametrize("kind", ["mariadb"])
def test_a_read_only_mariadb_is_up_for_reads_alone(server):
    """Only `write` can tell."""
    server.run("mariadb --skip-ssl -e 'SET GLOBAL read_only = ON'")
    assert problem(MYSQL) == ""
    with server.client() as client:
        client.read()
        with pytest.raises(RefusedError, match="error 1290"):
            client.write("entry")


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ("", ""),
        ("--requirepass other", ""),
        ("--replicaof 127.0.0.1 1", ""),
        ("--replicaof 127.0.0.1 1 --replica-serve-stale-data no", "MASTERDOWN"),
        ("--key-load-delay 100000 --loading-process-events-interval-bytes 1024", "LOADING"),
    ],
)
@pytest.mark.parametrize("kind", ["redis"])
def test_redis_is_down_while_it_refuses_reads(idle, changed, options, expected):
    """It has 2000 keys on its disk."""
    start = "redis-server --dir /run --rdbcompression no"
    changed(
        "etc/services.d/redis.2",
        f"""#!/bin/sh
        {start} --port 0 --unixsocket /run/first --enable-debug-command yes &
        until redis-cli -s /run/first debug populate 2000 key 1000; do sleep 0.1; done
        redis-cli -s /run/first shutdown save; wait
        exec {start} {options}""",
    )
    (idle.root / "etc/services.d/redis.2").chmod(0o755)
    idle.launch()
    comes_to(REDIS, expected)


@pytest.mark.parametrize("wants_certificate", ["yes", "no"])
@pytest.mark.parametrize("kind", ["redis"])
def test_redis_with_tls_is_up(idle, changed, wants_certificate):
    """It ends a connection without TLS at once."""
    changed("etc/redis.pem", subprocess.check_output(CERTIFICATE.split(), text=True))
    files = " ".join(f"--tls-{key}-file /etc/redis.pem" for key in ("cert", "key", "ca-cert"))
    start = f"redis-server --port 0 --tls-port 6379 --tls-auth-clients {wants_certificate}"
    changed("etc/services.d/redis.2", f"#!/bin/sh\nexec {start} {files}")
    (idle.root / "etc/services.d/redis.2").chmod(0o755)
    idle.launch()
    comes_to(REDIS, "")
    assert {problem(REDIS) for _ in range(200)} == {""}


@pytest.mark.parametrize("kind", ["mail"])
def test_mail_servers_are_up_until_they_turn_clients_away(idle, changed):
    """Postfix then greets with 421."""
    changed("etc/postfix/main.cf", "smtpd_client_connection_rate_limit = 3")
    changed("etc/postfix/main.cf", "smtpd_client_event_limit_exceptions =")
    idle.start()
    comes_to("tcp://127.0.0.1:143", "")
    comes_to("tcp://127.0.0.1:25", "")
    comes_to("tcp://127.0.0.1:25", "answer 421")


@pytest.mark.parametrize("kind", ["mail"])
def test_postfix_is_down_if_only_its_master_runs(idle, changed):
    """The master accepts connections for an smtpd that cannot start."""
    changed("etc/postfix/main.cf", "smtpd_timeout = wrong")
    idle.start()
    comes_to("connect://127.0.0.1:25", "")
    assert problem("tcp://127.0.0.1:25") == "TimeoutError"


@pytest.mark.parametrize("kind", ["ftp"])
def test_vsftpd_is_down_while_it_is_full(idle, changed):
    """It then greets with 421."""
    changed("etc/vsftpd.conf", "max_clients=1")
    idle.launch()
    comes_to("tcp://127.0.0.1:21", "")
    with socket.create_connection(("127.0.0.1", 21)):
        comes_to("tcp://127.0.0.1:21", "answer 421")


@pytest.mark.parametrize("method", ["mysql_native_password", "ed25519", "parsec"])
@pytest.mark.parametrize("needs_tls", ["OFF", "ON"])
@pytest.mark.parametrize("kind", ["mariadb"])
def test_mariadb_never_blocks_the_prober(idle, changed, method, needs_tls):
    """It counts only for a host with a name. An unknown user gets the method of any account."""
    if method == "parsec" and not [*idle.root.glob("usr/lib/mysql/plugin/auth_parsec.so")]:
        pytest.skip("MariaDB has parsec from 11.6 on")
    changed("etc/mysql/db.pem", subprocess.check_output(CERTIFICATE.split(), text=True))
    plugin = f"plugin_load_add = auth_{method}" * (method != "mysql_native_password")
    changed("etc/mysql/mariadb.conf.d/99-own.cnf", STRICT.format(plugin, needs_tls))
    subprocess.run(["ip", "address", "add", NAMED, "dev", "lo"], check=True)
    idle.start()
    idle.run(f"echo {NAMED} prober >> /run/hosts")
    try:
        for number in range(6):  # the method of an unknown user depends on the number of accounts
            account = f"app{number} IDENTIFIED VIA {method} USING PASSWORD('a')"
            idle.run(f'mariadb --skip-ssl -e "CREATE USER {account}; FLUSH HOSTS"')
            assert {problem(f"tcp://{NAMED}:3306") for _ in range(30)} == {""}
        for _ in range(11):
            socket.create_connection((NAMED, 3306)).close()
        comes_to(f"tcp://{NAMED}:3306", "error 1129")  # so this server does block
    finally:
        users = ", ".join(f"app{number}" for number in range(6))
        idle.run(f"mariadb --skip-ssl -e 'DROP USER IF EXISTS {users}'")
