"""Fixtures for a lab whose parts only record their calls."""

import pytest
from quorate.lab import accel, lab as module
from quorate.lab.images import image
from quorate.lab.images.image import Image
from quorate.lab.lab import Lab
from quorate.plan.plan import Acceleration

from suites.checks.selftest.lab.parts import noting, parts


@pytest.fixture
def done():
    """The recorded calls, in order."""
    return []


@pytest.fixture
def lab(state, plan, tmp_path, done, monkeypatch):
    """A lab whose parts only record their calls."""
    images = Image(tmp_path / "node-1"), Image(tmp_path / "guest-1")
    monkeypatch.setattr(module, "require_root", noting(done, "root?"))
    monkeypatch.setattr(module, "check_memory", noting(done, "memory?"))
    monkeypatch.setattr(module, "make_keys", noting(done, "keys"))
    monkeypatch.setattr(image, "both", noting(done, "images", images))
    monkeypatch.setattr(accel, "choose", noting(done, "accel", Acceleration.TCG))
    monkeypatch.setattr(module, "start_fence_device", noting(done, "fence device"))
    monkeypatch.setattr(module, "rebase", lambda *_: None)
    lab = Lab(plan, state, wanted_accel="auto")
    monkeypatch.setattr(module, "discard_all", noting(done, "checkpoint discard"))
    monkeypatch.setattr(lab, "checkpoint", parts(done, "checkpoint", "save restore define"))
    capsule = parts(done, "capsule", "start stop leave enter_network kill_machines")
    capsule.libvirt_uri = "uri"
    capsule.when_ended = lambda _: None
    monkeypatch.setattr(lab, "capsule", capsule)
    libvirt = parts(done, "libvirt", "close define_pool define_networks")
    monkeypatch.setattr(module, "Hypervisor", noting(done, "libvirt open", libvirt))
    machines = parts(done, "machines", "prepare up")
    monkeypatch.setattr(module, "Machines", lambda *_: machines)
    monkeypatch.setattr(lab.shell, "forget", lambda node: done.append(f"forget {node}"))
    return lab


@pytest.fixture
def opened(lab, done):
    """The same lab after `open` and `attach`."""
    lab.open()
    lab.attach()
    done.clear()
    yield lab
    lab.close()
