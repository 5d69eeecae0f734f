"""A service of one's own: how it is added, and how the harness uses its client.

`suites/checks/servers` tests the shipped ones against their real servers.
"""

import errno
import threading
from datetime import timedelta

import pytest
from quorate import GuestClient, GuestService, RefusedError, add_service
from quorate.build.serving import silent_services
from quorate.errors import InputError, LabError
from quorate.observe.service_reader import ServiceReader
from quorate.observe.write_workload import WriteWorkload
from quorate.plan.load import load
from quorate.record.events import StoreRead, Write
from quorate.record.events.client import ServiceRead, entry
from quorate.record.timeline import Timeline
from quorate.services import catalogue
from quorate.services.catalogue import clients_of, packaged_in, stores_of
from quorate.waiting import Timeout


def fail(error):
    def act():
        raise error

    return act


@pytest.fixture
def own(monkeypatch):
    """A service whose requests do one of `acts` after the other, and then nothing."""
    monkeypatch.setattr(catalogue, "_added", {})

    class Own(GuestService):
        kind, start, errors = "own", "exec own", (KeyError,)
        period = timedelta(milliseconds=1)
        acts, clients, closed = [], [], threading.Event()

        def read(self, *_):
            self.clients.append(self)
            self.cleanup.callback(self.closed.set)
            return self.acts.pop(0)() if self.acts else None

        write = read_all = remark = read

    return add_service(Own)


@pytest.fixture(scope="module")
def own_plan():
    return load(settings=["guests.web.services=[http, file, own]"])


@pytest.fixture
def web(own_plan):
    return own_plan.guests["web"]


def test_a_guest_has_the_services_that_it_lists(own, own_plan, web):
    assert [store.name for store in stores_of(web)] == ["web.file", "web.own"]
    assert packaged_in(own_plan) == [own]


def test_the_profile_has_each_packaged_service_but_a_second_database_within_6_gib(plan):
    services = load(profiles=["services"])
    wanted = [kind for kind in catalogue.PACKAGED if kind not in ("mariadb", "mysql")]
    assert [service.kind for service in packaged_in(services)] == wanted
    assert sum(node.memory_mib for node in services.nodes.values()) <= 6 * 1024
    assert packaged_in(plan) == []


def test_an_unknown_service_is_refused(own_plan):
    with pytest.raises(InputError, match=r"web\.services: no service 'own'; write one of dns, "):
        packaged_in(own_plan)


@pytest.mark.parametrize(
    ("wrong", "message"),
    [
        ({"start": "", "write": GuestService.write}, "define start, write"),
        ({"kind": "a.b"}, "kind: write small letters"),
        ({"kind": "redis"}, "none of http, redis, file"),
        ({"packages": "etcd-server"}, "packages: write names"),
        ({"files": {"own.conf": ""}}, "absolute paths"),
        ({"timeout": 4}, "write a timedelta"),
    ],
)
def test_an_incomplete_service_is_refused(own, wrong, message):
    with pytest.raises(InputError, match=message):
        add_service(type("Wrong", (own,), wrong))


@pytest.mark.parametrize(
    ("error", "raised"),
    [
        (KeyError(), RefusedError),
        (ConnectionResetError(), RefusedError),
        (OSError(errno.EMFILE, "Too many open files"), LabError),
        (TypeError("a mistake of the client"), TypeError),
    ],
)
def test_an_error_blames_the_right_side_and_ends_the_connection(own, web, error, raised):
    [client] = clients_of(web)
    client.read()
    own.acts.append(fail(error))
    with pytest.raises(raised):
        client.write("entry")
    client.read()
    assert own.clients[0] is own.clients[1] is not own.clients[2]
    assert own.closed.wait(30)


@pytest.mark.parametrize(("timeouts", "connections"), [(1, 1), (2, 2)])
def test_a_library_that_hangs_is_left_after_two_timeouts(own, web, timeouts, connections):
    [client], answer = clients_of(web), threading.Event()
    own.acts.append(answer.wait)
    own.timeout = timedelta(milliseconds=20)
    for _ in range(timeouts):
        with pytest.raises(RefusedError, match="TimeoutError"):
            client.write("entry")
    answer.set()
    own.timeout = timedelta(seconds=30)
    client.write("entry")
    assert len(set(own.clients)) == connections


def test_a_reader_notes_each_read_and_its_remark(own, web):
    timeline, end = Timeline(), threading.Event()
    reader = ServiceReader(own, GuestClient(web, timeline, patience=timedelta()))
    own.acts += [fail(KeyError()), end.set, lambda: "still open"]
    reader.keep_open()
    reader.read_until(end)
    assert [read.problem for read in timeline.of(ServiceRead)] == ["KeyError", None]
    assert reader.remark().text == "still open"


@pytest.mark.usefixtures("own", "clock")
def test_a_guest_has_answered_only_when_each_service_has(web, monkeypatch):
    client = GuestClient(web, Timeline(), patience=timedelta(seconds=1))
    monkeypatch.setattr(client, "was_answered", lambda **_: True)
    client.note_service(ServiceRead(service="web.own", ended_s=0, problem="KeyError"))
    with pytest.raises(Timeout, match=r"each service of web answers.*web\.own: KeyError"):
        client.wait_until_answered()
    client.note_service(ServiceRead(service="web.own", ended_s=0))
    client.wait_until_answered()


def test_a_build_names_the_service_that_does_not_answer(own, own_plan):
    own.acts.append(fail(KeyError()))
    assert [silent_services(own_plan) for _ in "12"] == ["web.own: KeyError", ""]


@pytest.mark.usefixtures("clock")
@pytest.mark.parametrize(("delivery_s", "found"), [(0, 0), (30, 1)])
def test_only_a_service_with_a_queue_gets_time_to_deliver(own, web, delivery_s, found):
    own.delivery, timeline = timedelta(seconds=delivery_s), Timeline()
    own.acts += [list, list, lambda: [entry("3f2a", "web.own", 1)]]
    timeline.note(Write(store="web.own", number=1, ended_s=0, acknowledged_s=0))
    guest = web.model_copy(update={"services": ("own",)})
    WriteWorkload([guest], timeline, run="3f2a", period=own.period).collect()
    assert [len(read.found) for read in timeline.of(StoreRead)] == [found]
