"""A lab's real networks, inside a namespace that stands for the office. It has the real VM."""

import json
import os
import socket
import subprocess
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import libvirt
import pytest
from quorate.errors import LabError
from quorate.lab import dead_end, own_image
from quorate.lab.capsule import Capsule, _move_to
from quorate.lab.hypervisor import Hypervisor
from quorate.services.catalogue import stores_of
from quorate.services.probes import problem_of
from quorate.target.vm_login import run_in

from suites.checks.selftest.manual import sample

pytestmark = [pytest.mark.programs, pytest.mark.skipif(os.geteuid() != 0, reason="needs root")]
VM, ROUTER, NEIGHBOUR, MAIL = "192.0.2.50", "192.0.2.1", "192.0.2.53", "198.51.100.25"
QUERY = b"id\1\0\0\1\0\0\0\0\0\0\4ldap\7example\0\0\1\0\1"
REFUSED = 5
DOMAIN = """<domain type='qemu'><name>db</name><memory unit='MiB'>16</memory>
<os><type machine='pc'>hvm</type></os><devices><disk type='file'><driver name='qemu' type='raw'/>
<source file='{}'/><target {}/></disk>
<disk device='cdrom'><target dev='hda'/></disk></devices></domain>"""
AS_ON_A_NODE = """cd {}; mkdir -m 711 /var/lib/libvirt/images
virsh() {{
    [ "$1" != blockcopy ] || setpriv --reuid 65534 --clear-groups env -C "${{4%/*}}" true || return
    command virsh --connect qemu:///system "$@"
}}
{}
rmdir /var/lib/libvirt/images"""


def sh(script, **how):
    subprocess.run(["sh", "-ec", script], check=True, **how)


@pytest.fixture
def machine():
    """Makes a network namespace. Returns a function that calls another one in it."""
    threads = []

    def make():
        pipe, command = subprocess.PIPE, ["unshare", "--net", "sh", "-c", "echo; read x"]
        threads.append(thread := ThreadPoolExecutor(1))
        with subprocess.Popen(command, stdin=pipe, stdout=pipe) as holder:
            holder.stdout.readline()
            thread.submit(_move_to, os.open(f"/proc/{holder.pid}/ns/net", os.O_RDONLY)).result()
        return lambda act, *words, **how: thread.submit(act, *words, **how).result()

    yield make
    for thread in threads:
        thread.shutdown()


@pytest.fixture
def office(machine):
    inside = machine()
    inside(
        sh, f"ip link set lo up; for a in {VM} {ROUTER} {MAIL}; do ip address add $a dev lo; done"
    )
    return inside


@pytest.fixture
def production(office):
    """Listens at all addresses of the office. No test may reach it."""
    with office(socket.create_server, ("0.0.0.0", 5432)) as server:
        office(socket.create_connection, (VM, 5432)).close()
        server.accept()[0].close()
        yield
        server.setblocking(False)
        with pytest.raises(BlockingIOError):
            server.accept()


@pytest.fixture
def capsule(office, state):
    office((made := Capsule(state)).start, keep=False)
    yield made
    office(made.stop)


@pytest.fixture
def copy(planned, office, capsule, machine):
    """Stands for the own VM on the lab's `lan`. The thread of `office` is then inside the lab."""
    plan, copy = planned(), machine()
    with closing(Hypervisor(capsule.libvirt_uri)) as hypervisor:
        hypervisor.define_networks(plan)
    copy(sh, f"ip link add eth0 up type veth peer name port netns {capsule.init.pid}")
    copy(sh, f"ip address add {VM}/24 dev eth0; ip route add default via {ROUTER}")
    office(capsule.enter_network)
    office(sh, "ip link set port up master lab-lan")
    office(dead_end.add, plan)
    return copy


@pytest.mark.usefixtures("production")
def test_neither_the_copy_nor_its_probe_reaches_the_office(planned, office, capsule, copy):
    plan = planned(probe=f"connect://{VM}:5432")
    assert office(problem_of, plan.own_vm)
    with copy(socket.create_server, (VM, 5432)), copy(socket.create_server, (VM, 80)):
        office(socket.create_connection, (VM, 80), 30).close()
        assert not office(problem_of, plan.own_vm)
        for address in (MAIL, ROUTER, NEIGHBOUR):
            with pytest.raises(ConnectionRefusedError):
                copy(socket.create_connection, (address, 5432), 30)
        office(capsule._leave_network)
        office(sh, "test $(ip -o link show up | wc -l) = 1")
        with pytest.raises(ConnectionRefusedError):
            office(socket.create_connection, (VM, 80), 30)


def look_up(server, source=VM):
    """Ask once, so that a dropped answer is a timeout."""
    with socket.socket(type=socket.SOCK_DGRAM) as client:
        client.settimeout(30)
        client.bind((source, 0))
        client.connect((server, 53))
        client.send(QUERY)
        return client.recv(512)[3] & 15


def test_each_lookup_is_refused_wherever_the_name_server_was(copy):
    copy(sh, "ip address add 192.0.2.51/24 dev eth0")
    for server, source in [(MAIL, VM), (NEIGHBOUR, VM), (MAIL, "192.0.2.51")] * 100:
        with pytest.raises(ConnectionRefusedError):
            copy(look_up, server, source)
    assert copy(look_up, ROUTER) == REFUSED


@pytest.mark.usefixtures("copy")
def test_the_lab_claims_no_address_of_a_machine_that_it_has(planned, office):
    """Linux answers ARP for an address whose route leads to another device."""
    plan = planned()
    for address in (plan.guests["web"].address, plan.data_nodes[0].addresses["lan"], VM):
        ask = ["ip", "-json", "route", "get", str(address), "from", VM, "iif", "lab-lan"]
        assert json.loads(office(subprocess.check_output, ask))[0]["dev"] == "lab-lan"


def test_outside_a_lab_no_route_is_added(planned, office):
    with pytest.raises(LabError, match="inside its lab"):
        office(dead_end.add, planned())
    office(sh, "test $(ip rule | wc -l) = 3")


@pytest.mark.usefixtures("production")
@pytest.mark.parametrize("service", ["postgresql", "mariadb", "redis"])
def test_outside_a_lab_there_is_no_probe_no_write_and_no_login(planned, office, service):
    vm = planned(write=[service], login="root", key="key").own_vm
    for act in (problem_of, lambda vm: stores_of(vm)[0].write("x"), lambda vm: run_in(vm, ":")):
        with pytest.raises(LabError, match="only asked inside its lab"):
            office(act, vm)


@pytest.mark.parametrize("target", ["dev='vda' bus='virtio'", "dev='sda' bus='sata'"])
def test_the_manual_copies_the_disk_of_a_running_vm(planned, capsule, image, state, target):
    """The capsule has its own /var/lib/libvirt. QEMU's user must be able to reach the copy."""
    tmp_path = image.parent
    live = image.rename(tmp_path / "live")
    with closing(libvirt.open(capsule.libvirt_uri)) as node:
        vm = node.createXML(DOMAIN.format(live, target))
        inside = ["nsenter", f"--target={capsule.init.pid}", "--mount", "--pid", "sh", "-ec"]
        script = AS_ON_A_NODE.format(tmp_path, sample("copy-a-disk"))
        subprocess.run([*inside, script], check=True)
        assert vm.isActive()
        assert str(live) in vm.XMLDesc()
    sh("qemu-img compare -U live db.qcow2", cwd=tmp_path)
    own_image.check(state, planned(image="db.qcow2", format="qcow2"))
