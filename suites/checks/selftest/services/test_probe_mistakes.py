"""A wrong `probe` is refused with the part that is wrong."""

import pytest
from quorate.plan.probed import USUAL_PORTS, WITH_PORT, Probed
from quorate.services.handshakes import HANDSHAKES


@pytest.mark.parametrize(
    ("probe", "told"),
    [
        ("", "missing"),
        ("192.0.2.5:5432", "does not begin with a scheme"),
        ("me:Zq7@db", "does not begin with a scheme"),
        ("tcp:/db:5432", "does not begin with a scheme"),
        ("tcp://db:5432\n", "control character"),
        ("tcp://:5432", "its host is missing"),
        ("ping://-f", "its host is missing or malformed"),
        ("tcp://2001:db8::1:5432", "in brackets"),
        ("http://[", "wrong brackets"),
        ("tcp://db", "its port is missing"),
        ("connect://db", "its port is missing"),
        ("tcp://db:99999", "from 1 to 65535"),
        ("tcp://db:0", "from 1 to 65535"),
        ("http://me:Zq7/", "from 1 to 65535"),
        ("dns://db:53", "takes no port"),
        ("postgres://db:5432", "one of tcp, connect, postgresql"),
        ("mysql://me:Zq7@db:3306", "`password_file`"),
        ("redis://:Zq7@db:6379", "has a login"),
        ("postgresql://db:5432/Zq7", "has a path"),
        ("postgresql://db?password=Zq7", "has a path or a query"),
    ],
)
def test_the_wrong_part_is_named_and_not_quoted(probe, told):
    assert told in Probed(probe=probe).mistake
    assert "Zq7" not in Probed(probe=probe).mistake


@pytest.mark.parametrize(
    "probe",
    [
        *("http://db", "https://me:word@db:8443/a?b", "ping://db", "dns://db/", "mysql://db"),
        *(f"{scheme}://[2001:db8::1]:7" for scheme in WITH_PORT),
    ],
)
def test_a_sound_probe_has_no_mistake(probe):
    assert Probed(probe=probe).mistake == ""


def test_each_protocol_has_its_handshake():
    assert {*USUAL_PORTS.values(), "tcp", "connect"} == {*HANDSHAKES}
