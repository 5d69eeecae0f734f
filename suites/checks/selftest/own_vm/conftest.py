"""A small disk with a partition table, and a plan that runs it."""

import json
import os
import subprocess

import pytest
from quorate.lab.this_machine import QEMU
from quorate.plan.load import load

ENTRY = {"image": "db.raw", "format": "raw", "memory_mib": 512, "probe": "tcp://192.0.2.50:5432"}


@pytest.fixture
def image(tmp_path):
    file = tmp_path / "db.raw"
    file.write_bytes(bytes(2**20) + b"secret!\n" * 2**17)
    os.truncate(file, 301 * 2**20)
    subprocess.run(["sfdisk", "-q", file], input=b"label: dos\n,\n", check=True)
    return file


@pytest.fixture
def planned(image):
    def plan(*settings, profiles=(), **keys):
        file = image.with_name("plan.yml")
        file.write_text(json.dumps({"version": 1, "guests": {"shop": ENTRY | keys}}))
        return load(file, settings=settings, profiles=profiles)

    return plan


@pytest.fixture
def qemu(tmp_path, monkeypatch):
    """Puts a QEMU on the path that only tells its version."""

    def install(version):
        (file := tmp_path / "bin" / QEMU).parent.mkdir(exist_ok=True)
        file.write_text(f"#!/bin/sh\necho 'QEMU emulator version {version} (Debian 1:{version})'\n")
        file.chmod(0o755)
        monkeypatch.setenv("PATH", str(file.parent), prepend=os.pathsep)

    return install
