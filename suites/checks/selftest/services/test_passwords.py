"""The password of a user's database: where it comes from, and where it never goes.

`make servers` logs in to the real servers.
"""

import json
import socket
from contextlib import closing

import pytest
from quorate import RefusedError
from quorate.errors import InputError, LabError
from quorate.plan.load import load
from quorate.plan.probed import Probed
from quorate.services import probes
from quorate.services.catalogue import clients_of
from quorate.services.database import VARIABLE, password_from
from quorate.services.mariadb import Mariadb
from quorate.services.postgresql import Postgresql
from quorate.target.inventory import load_inventory

SECRET = " Zq7 ä#Zq8 "
KINDS = ["postgresql", "mariadb", "mysql"]
VM = {"image": "db.raw", "format": "raw", "memory_mib": 512, "probe": "tcp://192.0.2.50:3306"}


@pytest.fixture
def file(tmp_path):
    (tmp_path / "password").write_text(f"{SECRET}\n")
    return tmp_path / "password"


def plan_with(folder, **keys):
    (folder / "plan.yml").write_text(json.dumps({"version": 1, "guests": {"shop": VM | keys}}))
    return load(folder / "plan.yml")


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig"])
@pytest.mark.parametrize("end", ["", "\n", "\r\n", "\n\n"])
def test_a_file_is_read_as_people_save_it(file, encoding, end):
    file.write_bytes(f"{SECRET}{end}".encode(encoding))
    assert password_from(str(file)) == SECRET


def test_a_file_comes_before_the_variable(file, monkeypatch):
    monkeypatch.delenv(VARIABLE, raising=False)
    assert password_from("") == ""
    monkeypatch.setenv(VARIABLE, "other")
    assert (password_from(""), password_from(str(file))) == ("other", SECRET)


@pytest.mark.parametrize(
    ("content", "told"),
    [
        (None, "no such file"),
        (b"", "on one line"),
        (b"[client]\npassword=Zq7\n", "on one line"),
        (b"Zq7\0", "on one line"),
        (b"Zq7" * 10**5, "on one line"),
        (b"Zq7\xe4", "not UTF-8"),
        ("Zq7".encode("utf-16"), "not UTF-8"),
    ],
    ids=["missing", "empty", "my.cnf", "binary", "long", "latin-1", "utf-16"],
)
def test_a_wrong_file_is_refused_before_any_test_and_not_quoted(tmp_path, content, told):
    if content is not None:
        (tmp_path / "Zq9").write_bytes(content)
    vm = plan_with(tmp_path, write=["mariadb"], password_file="Zq9").own_vm
    [line] = probes.mistakes({"shop": Probed.of(vm)}, "guests")
    assert line.startswith("guests.shop.password_file: ")
    assert told in line
    assert "Zq" not in line


def test_a_password_that_nothing_uses_is_a_mistake(file):
    service = Probed(probe="tcp://h:6379", write=["redis"], password_file=str(file))
    assert "nothing logs in with it" in next(probes.mistakes({"db": service}))


def test_a_password_in_the_plan_itself_is_refused_and_not_quoted(tmp_path):
    with pytest.raises(InputError, match="write password_file") as error:
        plan_with(tmp_path, password="Zq7")
    assert "Zq" not in str(error.value)


def test_a_plan_has_only_the_path_and_a_record_not_even_that(file, monkeypatch):
    monkeypatch.setenv(VARIABLE, SECRET)
    plan = plan_with(file.parent, write=["mysql"], password_file=file.name)
    assert plan.own_vm.password_file == str(file)
    assert "Zq" not in plan.model_dump_json()
    assert "password_file" not in plan.topology.model_dump_json()
    assert plan.build_digest == plan_with(file.parent, write=["mysql"]).build_digest


@pytest.mark.parametrize(
    ("probe", "kind", "port"),
    [
        ("mysql://127.0.0.1:3307", "mariadb", 3307),
        ("mariadb://127.0.0.1:3307", "mysql", 3307),
        ("postgresql://127.0.0.1:5433", "postgresql", 5433),
        ("http://127.0.0.1:8080/", "postgresql", 5432),
        ("mysql://127.0.0.1:3307", "postgresql", 5432),
    ],
)
def test_the_client_gets_the_password_and_the_port_of_an_inventory(
    file, monkeypatch, probe, kind, port
):
    def connect(self, password):
        seen.append((self.port, password))
        raise ConnectionRefusedError

    seen, service = [], {"probe": probe, "write": [kind], "password_file": file.name}
    monkeypatch.setattr(Mariadb, "_connect", connect)
    monkeypatch.setattr(Postgresql, "_connect", connect)
    inventory = file.with_name("inventory.yml")
    inventory.write_text(json.dumps({"nodes": {"a": "a"}, "services": {"db": service}}))
    guest = load_inventory(inventory).services["db"].guest([kind])
    with closing(*clients_of(guest)) as client, pytest.raises(RefusedError):
        client.write("entry")
    assert seen == [(port, SECRET)]


@pytest.mark.parametrize("trouble", [None, OSError(24, "no file left"), ValueError(SECRET)])
@pytest.mark.parametrize("kind", KINDS)
def test_no_traceback_of_a_failed_login_has_the_password(file, monkeypatch, kind, trouble):
    def connect(_client, _password):
        raise trouble

    for service in (Mariadb, Postgresql) if trouble else ():
        monkeypatch.setattr(service, "_connect", connect)
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        probe = f"{kind}://127.0.0.1:{closed.getsockname()[1]}"
        [client] = clients_of(Probed(probe=probe, password_file=str(file)).guest([kind]))
        with closing(client), pytest.raises((RefusedError, LabError)) as error:
            client.write("entry")
    error.traceback = error.traceback[1:]
    assert "Zq" not in str(error.getrepr(showlocals=True, funcargs=True, tbfilter=False))
