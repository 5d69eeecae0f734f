"""A lab without machines, and a hypervisor that records its calls."""

import re
import tarfile
from functools import cache
from pathlib import Path

from quorate.build.baseline import LabBaseline
from quorate.cluster.configuration import read_settings
from quorate.fixtures.stack.configuration import configuration_of
from quorate.fixtures.stack.templating import render
from quorate.lab.hypervisor import Hypervisor
from quorate.lab.lab import Lab
from quorate.plan.plan import Acceleration
from quorate.target.target import Baseline

from suites.checks.selftest.fakes import FakePower, FakeShell

FILES = r"0cib\.xml\\0'\ntimeout"
"""In the query of `read_settings`."""


@cache
def collected_answer(name):
    """Return what alpha of a real lab would answer to that query."""
    with tarfile.open(Path(__file__).parent / "captured" / f"{name}.tar.xz") as archive:
        wanted = (
            one
            for one in archive
            if one.isfile() and re.search(r"alpha/(cib|etc/(corosync|drbd|default/sbd))", one.name)
        )
        texts = {one.name: archive.extractfile(one).read().decode() for one in wanted}
    return "".join(f"\0{path.partition('alpha/')[2]}\0{text}" for path, text in texts.items())


class FakeHypervisor(FakePower, Hypervisor):
    """Records each machine's power and cables, and its calls in order."""

    def __init__(self, plan, disks):
        super().__init__(plan)
        self._disks = disks
        self.pulled: set[tuple[str, str]] = set()
        self.done: list[str] = []
        self.restored_from = ""
        """The path of a disk in a saved definition, as it was restored."""

    def press_enter(self, name):
        self.done.append(f"Enter on {name}")

    def power_off_all(self, names):
        self.done.append("power off")
        for name in names:
            self.power_off(name)

    def set_carrier(self, name, mac, *, up):
        change = self.pulled.discard if up else self.pulled.add
        change((name, mac))

    def carrier(self, name, mac):
        return (name, mac) not in self.pulled

    def disks(self, name):
        return [self._disks / f"{name}.img"]

    def definitions(self):
        return {"lan": "<network/>"}, {name: f"<domain {name}/>" for name in self.powered}

    def define(self, networks, domains):
        self.done.append(f"define {len(list(networks))} networks, {len(list(domains))} machines")

    def suspend(self, names):
        self.done.append(f"suspend {' '.join(names)}")

    def resume(self, names):
        self.done.append(f"resume {' '.join(names)}")

    def save(self, files):
        self.done.append("save")
        for name, file in files.items():
            file.write_text(f"memory of {name}")
            file.with_suffix(".state").write_text(f"state of {name}")
            self.power_off(name)

    def restore(self, files, here=str):
        self.done.append("restore")
        self.restored_from = here(f"{self._disks.parent.parent}/another/disks/alpha.img")
        for name, file in files.items():
            assert file.read_text() == f"memory of {name}"
            self.power_on(name)


class FakeLab(Lab):
    """A lab without processes and machines. Its capsule is down."""

    gone: str | None = None

    def __init__(self, plan, state, shell, hypervisor):
        super().__init__(plan, state, wanted_accel="tcg")
        self.shell: FakeShell = shell
        self.accel = Acceleration.TCG
        self._fake_hypervisor = hypervisor
        self.baseline: Baseline = LabBaseline(self, lambda: None, restores=True)
        shell.answer(FILES, collected_answer("collected"))

    @property
    def hypervisor(self):
        return self._fake_hypervisor


def installed_files(lab):
    """Return the files that a lab installs for its plan, by their names."""
    files = configuration_of(lab)
    cib = files.cib({})
    if "</cib>" not in cib:
        cib = f'<cib validate-with="pacemaker-3.7" epoch="1">{cib}<status/></cib>'
    texts = {
        "cib.xml": cib,
        "corosync.conf": files.corosync,
        **files.drbd(any(volume.diskless for volume in lab.plan.volumes.values())),
    }
    if "sbd" in lab.plan.stack:
        texts["sbd"] = render(lab, "sbd/default", device="/dev/sdb", delay_s=20)
    return texts


def run_with(lab, *edits):
    """Let a fake lab read its own files, in which each pair of an old and a new text is edited."""
    lab.found = None
    answer = "".join(f"\0{name}\0{text}" for name, text in installed_files(lab).items())
    for old, new in edits:
        assert old in answer
        answer = answer.replace(old, new)
    lab.shell.answer(FILES, answer)
    lab.found = read_settings(lab)
