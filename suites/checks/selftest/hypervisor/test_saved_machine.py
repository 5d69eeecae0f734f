"""A saved machine: its memory in a file, its state in another."""

import os
from dataclasses import dataclass, field
from pathlib import Path

import pytest
from lxml import etree
from quorate.errors import LabError
from quorate.lab import saved_machine

libvirt = pytest.importorskip("libvirt")
libvirt_qemu = pytest.importorskip("libvirt_qemu")
QEMU = "http://libvirt.org/schemas/domain/qemu/1.0"
VAGRANT = f"""<domain xmlns:qemu='{QEMU}'><name>alpha</name><devices>
<disk><source file='/disks/alpha.img'/><backingStore/></disk></devices><qemu:commandline>
<qemu:arg value='-object'/><qemu:arg value='memory-backend-ram,id=memory,size=1280M'/>
<qemu:arg value='-machine'/><qemu:arg value='memory-backend=memory'/>
</qemu:commandline></domain>"""


@dataclass
class FakeQemu:
    """The part of libvirt that saves and restores one machine."""

    memory: Path
    answer: str = ""
    done: list[str] = field(default_factory=list)
    definition: str = VAGRANT

    def lookupByName(self, name):  # noqa: N802  libvirt's name
        assert name == "alpha"
        return self

    def monitor(self, _, command, flags):
        self.done.append(command)
        return self.answer

    def saveFlags(self, file, xml, flags):  # noqa: N802  libvirt's name
        assert flags == libvirt.VIR_DOMAIN_SAVE_PAUSED
        Path(file).write_text("state")
        self.done.append(f"save {Path(file).name}")

    def saveImageGetXMLDesc(self, file, flags):  # noqa: N802  libvirt's name
        assert flags == libvirt.VIR_DOMAIN_XML_SECURE
        Path(file).read_text()
        return self.definition

    def restoreFlags(self, file, xml, flags):  # noqa: N802  libvirt's name
        assert flags == libvirt.VIR_DOMAIN_SAVE_PAUSED
        self.definition = xml
        share = "shared" if "share=on" in xml else "private"
        self.done.append(f"restore {Path(file).name}, {share}")
        self.memory.touch()
        fifo = self.memory.with_suffix(".monitor.in")
        if fifo.exists():
            handle = os.open(fifo, os.O_RDONLY | os.O_NONBLOCK)
            self.done.append(os.read(handle, 100).decode().strip())
            os.close(handle)


@pytest.fixture
def qemu(tmp_path, monkeypatch):
    fake = FakeQemu(tmp_path / "alpha.memory")
    monkeypatch.setattr(libvirt_qemu, "qemuMonitorCommand", fake.monitor)
    return fake


def arguments(xml):
    return [arg.get("value", "") for arg in etree.fromstring(xml.encode()).iter(f"{{{QEMU}}}arg")]


def test_a_machine_is_saved_whole_and_then_without_its_memory(qemu):
    saved_machine.save(qemu, "alpha", qemu.memory)
    assert qemu.done == [
        "migrate_set_capability x-ignore-shared off",
        "save alpha.state",
        "restore alpha.state, shared",
        "migrate_set_capability x-ignore-shared on",
        "save alpha.state",
    ]


def test_a_machine_under_kvm_is_saved_once_and_restored_whole(qemu):
    qemu.definition = VAGRANT.replace("<domain ", "<domain type='kvm' ")
    saved_machine.save(qemu, "alpha", qemu.memory)
    saved_machine.restore(qemu, qemu.memory)
    assert qemu.done[1:] == ["save alpha.state", "restore alpha.state, private"]
    assert arguments(qemu.definition) == arguments(VAGRANT)


def test_a_restored_machine_reads_its_command_at_its_start(qemu):
    saved_machine.save(qemu, "alpha", qemu.memory)
    for _ in range(2):
        qemu.done.clear()
        saved_machine.restore(qemu, qemu.memory)
        command = "migrate_set_capability x-ignore-shared on"
        assert qemu.done == ["restore alpha.state, private", command]


def test_a_restored_machine_can_be_saved_elsewhere(qemu, tmp_path):
    """Nothing of the first save is in the second."""
    saved_machine.save(qemu, "alpha", qemu.memory)
    saved_machine.restore(qemu, qemu.memory)
    other = tmp_path / "frozen"
    other.mkdir()
    saved_machine.save(qemu, "alpha", other / "alpha.memory")
    words = arguments(qemu.definition)
    assert words[1::2] == [
        f"memory-backend-file,id=memory,size=1280M,share=on,mem-path={other}/alpha.memory",
        "memory-backend=memory",
    ]


def test_a_restored_machine_finds_the_backing_of_its_disks_itself(qemu):
    saved_machine.save(qemu, "alpha", qemu.memory)
    assert "backingStore" in qemu.definition
    saved_machine.restore(qemu, qemu.memory)
    assert "backingStore" not in qemu.definition


def test_only_the_owner_may_read_the_memory_and_use_the_monitor(qemu):
    saved_machine.save(qemu, "alpha", qemu.memory)
    saved_machine.restore(qemu, qemu.memory)
    assert qemu.memory.stat().st_mode & 0o777 == 0o600
    for end in ("in", "out"):
        assert qemu.memory.with_suffix(f".monitor.{end}").stat().st_mode & 0o777 == 0o600


def test_a_path_with_a_comma_is_one_option():
    xml = saved_machine.with_memory(VAGRANT, Path("/a,b/alpha.memory"), shared=False)
    words = arguments(xml)
    assert words[1].endswith(",share=off,mem-path=/a,,b/alpha.memory")
    assert words[-3:] == [
        "pipe,id=restore,path=/a,,b/alpha.monitor",
        "-mon",
        "chardev=restore,mode=readline",
    ]


def test_the_rate_of_a_machines_clock_is_kept():
    rate = "<qemu:env name='FAKETIME' value='+0 x0.5'/>"
    xml = VAGRANT.replace("</qemu:commandline>", f"{rate}</qemu:commandline>")
    assert "+0 x0.5" in saved_machine.with_memory(xml, Path("/alpha.memory"), shared=False)


def test_a_machine_of_unknown_memory_cannot_be_restored():
    with pytest.raises(LookupError, match="its memory has no name"):
        saved_machine.with_memory(VAGRANT.replace("id=memory", "id=ram"), Path(), shared=True)


@pytest.mark.parametrize("cause", ["qemu", "libvirt", "definition"])
def test_a_machine_that_cannot_be_saved_is_named(cause, qemu, monkeypatch):
    def fail(*_):
        raise libvirt.libvirtError("no space left")

    if cause == "qemu":
        qemu.answer = "Error: no such capability\r\n"
    elif cause == "libvirt":
        monkeypatch.setattr(qemu, "saveFlags", fail)
    else:
        qemu.definition = VAGRANT.replace("memory", "ram")
    reasons = {
        "qemu": "Error: no such capability",
        "libvirt": "no space left",
        "definition": "its memory has no name",
    }
    with pytest.raises(LabError, match=rf"^alpha cannot be saved \({reasons[cause]}\)$"):
        saved_machine.save(qemu, "alpha", qemu.memory)


@pytest.mark.parametrize("lacks", ["state", "memory"])
def test_a_damaged_machine_names_the_way_out(lacks, hypervisor, tmp_path):
    memory = tmp_path / "alpha.memory"
    if lacks == "state":
        memory.touch()
    message = r"^the saved alpha cannot be restored \(.+\); `quorate down --discard` forgets"
    with pytest.raises(LabError, match=message):
        hypervisor.restore({"alpha": memory})


def test_all_saved_machines_are_restored_with_the_paths_of_this_lab(hypervisor, qemu, monkeypatch):
    memories = {name: qemu.memory.with_stem(name) for name in ("alpha", "bravo")}
    restored = {}

    def start(file, xml, _):
        memories[Path(file).stem].touch()
        restored[Path(file).stem] = xml

    qemu.lookupByName, qemu.restoreFlags = dict.fromkeys(memories, qemu).get, start
    with monkeypatch.context() as patch:
        patch.setattr(hypervisor, "_libvirt", qemu)
        hypervisor.save(memories)
        hypervisor.restore(memories, lambda xml: xml.replace("/disks/", "/here/"))
    for name, memory in memories.items():
        assert f"share=off,mem-path={memory}" in restored[name]
        assert "/here/" in restored[name]
