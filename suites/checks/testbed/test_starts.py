"""The questions of collect_starts.sh and the probe of MariaDB, with Debian's real servers."""

import shlex
import subprocess
import sys

import psutil
import pytest
from quorate.site.collect.probes import STARTS

from suites.checks.testbed import clusters

pytestmark = pytest.mark.slow
POSTGRES = "$(ls -d /usr/lib/postgresql/*)/bin/postgres '' $(ls -d /etc/postgresql/*)/main"
SERVERS = {
    "of_apache '' '' ''": "echo Include /absent >>/etc/apache2/ports.conf",
    "of_nginx '' ''": "echo 'ssl_dhparam;' >/etc/nginx/conf.d/tls.conf",
    "of_haproxy '' ''": "rm /etc/haproxy/errors/503.http",
    "of_redis '' '' ''": "echo maxmemmory 1gb >>/etc/redis/redis.conf",
    "of_redis '' '' redis": "chown -R root: /var/log/redis",
    "of_mysql '' '' ''": "printf '[mysqld]\\nbind-adress=*\\n' >/etc/mysql/conf.d/own.cnf",
    f"of_postgres '' {POSTGRES}": "sed -i 's/^port/pord/' /etc/postgresql/*/main/postgresql.conf",
    "of_postfix ''": "echo 'myhostname' >>/etc/postfix/main.cf",
    "plain named-checkconf": "rm /etc/bind/named.conf.local",
}
"""Each call, with a mistake that it must find."""
PROXY = "printf 'frontend site\\n  bind :80\\n' >>/etc/haproxy/haproxy.cfg"
NGINX = """mkdir -p /srv/uploads /var/cache/nginx/a/b '/mnt/a 1'; mount -t tmpfs tmpfs '/mnt/a 1'
head -c 5M /dev/urandom >/var/cache/nginx/a/b/big.log
echo 'client_body_temp_path /srv/uploads; proxy_cache_path /var/cache/nginx/a/b/c keys_zone=c:1m;
access_log /var/cache/nginx/a/b/big.log;' >/etc/nginx/conf.d/own.conf"""
MYSQL = "of_mysql '' '' ''"
OPTION = "printf '[mysqld]\\n{}\\n' >/etc/mysql/conf.d/own.cnf"
SQL = 'echo "{};" | mariadbd --user=mysql --bootstrap'
AUDIT = SQL.format("insert into mysql.plugin values ('SERVER_AUDIT', 'server_audit.so')")
MYSQL_START = """install -d -o mysql /run/mysqld; echo 'shutdown;' >/run/end.sql
mariadbd --user=mysql --init-file=/run/end.sql"""
VARIED = {
    "own folders": ("of_nginx '' ''", NGINX, True),
    "a missing parent": ("of_nginx '' ''", f"{NGINX}; rm -r /var/cache/nginx/a", False),
    "a read-only disk": ("of_nginx '' ''", "mount --bind -r /var/log /var/log", False),
    "loose": (MYSQL, OPTION.format("loose-absent=1"), True),
    "a plugin": (MYSQL, f"{AUDIT}; {OPTION.format('server_audit_logging=ON')}", True),
    "no plugin": (MYSQL, OPTION.format("server_audit_logging=ON"), False),
    "a plugin's typo": (MYSQL, f"{AUDIT}; {OPTION.format('server_audit_loging=ON')}", False),
}
"""A call, a change, and whether the server then starts."""
WITH_SECRETS = {
    "of_haproxy '' ''": "echo '  stats auht admin:Zq/Zq7 /Zq8' >>/etc/haproxy/haproxy.cfg",
    "of_nginx '' ''": "echo 'Zq/Zq7;' >/etc/nginx/conf.d/own.conf",
    "of_apache '' '' ''": "echo Zq7 /Zq8 >>/etc/apache2/ports.conf",
    "of_redis '' '' ''": "echo requirepass Zq7 /Zq8 >>/etc/redis/redis.conf",
    "of_postfix ''": "echo Zq7 Zq8 >>/etc/postfix/main.cf",
    MYSQL: OPTION.format("pasword=/Zq7 Zq8"),
}
MARIADB = """mkdir -p /run/mysqld; chown mysql /run/mysqld; echo 192.0.2.1 prober >>/etc/hosts
ip link set lo up; ip address add 192.0.2.1/32 dev lo
mariadbd --user=mysql --bind-address=0.0.0.0 --max-connect-errors=5 >/dev/null 2>&1 &
until mariadb -e "create user shop identified by 'secret'" 2>/dev/null; do sleep 1; done
echo ready; read -r _; kill $!
"""
PROBING = """
import socket, sys
from quorate.services.probes import problems
from quorate.target.inventory import Probed
services = {"db": Probed(probe="tcp://192.0.2.1:3306")}
print([problems(services) for _ in range(12)][-1])
for _ in range(6):
    with socket.create_connection(("192.0.2.1", 3306)) as bare:
        bare.recv(99)
print([problems(services) for _ in range(3)][-1])
"""


@pytest.fixture(scope="module")
def alone():
    """Return the command for a script in a node's tree, without a network. Nothing of it stays."""
    root = clusters.tree_of("servers") / "rootfs"
    container = "systemd-nspawn", "--quiet", "--register=no", "--keep-unit", "--pipe"
    options = "--volatile=overlay", "--private-network", f"--directory={root}"
    return lambda script: [*container, *options, "sh", "-c", script]


@pytest.fixture
def ask(alone):
    """Return the facts of a call after a change, and what `then` prints. No file may change."""

    def ask(call, change=":", then=":", wrapper=""):
        starts = shlex.quote("".join(file.read_text() for file in STARTS))
        script = f"""{PROXY}; {{ {change}; }} >&2; export starts={starts}
        files() {{ find /etc /run /var /tmp /srv /mnt -printf '%p %u %g %m %s %C@\\n' | sort; }}
        files >/before; {wrapper} sh -c "$starts"'"$@"' sh sealed '' {call}
        echo ==; files | diff /before -; echo ==; {then}"""
        done = subprocess.run(alone(script), input="", capture_output=True, text=True, check=False)
        print(done.stdout, done.stderr)
        facts, changed, later = done.stdout.split("==\n")
        assert changed == ""
        return facts + later

    return ask


def results(facts):
    """Return the exit statuses of the tests."""
    return {line.split("\t")[1] for line in facts.splitlines() if line.startswith("test")}


@pytest.mark.parametrize(("call", "mistake"), SERVERS.items(), ids=[c.split()[0] for c in SERVERS])
def test_it_passes_finds_the_mistake_and_leaves_no_file(ask, call, mistake):
    """The test of a server that was never started passes. After a mistake, it fails."""
    sound, broken = ask(call), ask(call, mistake)
    assert results(sound) == {"0"}
    assert "missing" not in sound
    assert "listens" in sound or call.startswith("plain")
    assert results(broken) - {"0"} or "missing" in broken


@pytest.mark.parametrize(("call", "change", "starts"), VARIED.values(), ids=VARIED)
def test_the_verdict_is_that_of_a_real_start(ask, call, change, starts):
    """The server is started after its test."""
    facts = ask(call, change, f"{MYSQL_START if call == MYSQL else 'nginx'} && echo started")
    assert "untested" not in facts
    assert (results(facts) == {"0"}, "started" in facts) == (starts, starts)


@pytest.mark.parametrize("call", WITH_SECRETS)
def test_a_complaint_keeps_no_part_of_a_password(ask, call):
    """Each server quotes or names the line."""
    facts = ask(call, WITH_SECRETS[call])
    assert results(facts) - {"0"}
    assert "Zq" not in facts


def test_what_apache_runs_before_its_test_can_write_to_no_disk(ask):
    """Its file of variables is a script."""
    script = """echo 'touch /etc/a /run/a "/mnt/a 1/a"' >>/etc/apache2/envvars"""
    assert results(ask("of_apache '' '' ''", f"{NGINX}; {script}")) == {"0"}


def test_a_log_gets_a_copy_also_if_the_complaint_has_no_reason(ask):
    """A module of a server may open its log while it reads its settings."""
    call = "plain sh -c '(echo >>$0) 2>/dev/null || ! echo failed: $0' /var/log/{}/audit.log"
    assert [results(ask(call.format(name))) for name in ("apache2", "absent")] == [{"0"}, {"1"}]


def test_without_a_namespace_no_test_runs(ask):
    """Root in a container may lack the right."""
    facts = ask(
        "of_nginx '' ''", NGINX, wrapper="setpriv --bounding-set=-sys_admin --inh-caps=-all"
    )
    assert facts == "untested\tthe node's files cannot be made read-only for its test\n"


def test_the_probe_does_not_get_its_machine_blocked_by_mariadb(alone):
    """Bare connections do, and then the probe says so."""
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    with subprocess.Popen(alone(MARIADB), **pipes) as server:
        assert server.stdout.readline() == "ready\n"
        inside = psutil.Process(server.pid).children()[0].pid
        probing = ["nsenter", f"--target={inside}", "--net", sys.executable, "-c", PROBING]
        first, then = subprocess.check_output(probing, text=True).splitlines()
    assert first == "{}"
    assert "error 1129" in then
