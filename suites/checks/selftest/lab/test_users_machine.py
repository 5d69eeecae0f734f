"""What a user's machine has, and a bare Debian has not."""

import json
import os
import subprocess
from types import SimpleNamespace

import pytest
from quorate.lab import this_machine, vagrant_plugin
from quorate.lab.emulator import LIBRARY, write_emulator
from quorate.lab.images import debian
from quorate.lab.lab import Lab
from quorate.target.shell import SshShell


@pytest.fixture
def qemu(tmp_path, monkeypatch):
    program = tmp_path / this_machine.QEMU
    program.write_text('#!/bin/sh\necho "$LD_PRELOAD|$1"\n')
    program.chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    return program


@pytest.mark.usefixtures("qemu")
@pytest.mark.parametrize("has_clock", [False, True])
def test_the_emulator_loads_the_library_only_in_a_lab_with_a_clock(
    tmp_path, monkeypatch, has_clock
):
    monkeypatch.setattr("quorate.lab.emulator.PAGE", tmp_path if has_clock else tmp_path / "none")
    said = subprocess.check_output([write_emulator(tmp_path / "lab"), "a b"], env={}, text=True)
    assert said == f"{LIBRARY if has_clock else ''}|a b\n"


def test_the_emulator_changes_only_with_qemu(qemu, tmp_path):
    os.utime(write_emulator(tmp_path / "lab"), (1, 1))
    assert write_emulator(tmp_path / "lab").stat().st_mtime == 1
    os.utime(qemu, (5, 5))
    assert write_emulator(tmp_path / "lab").stat().st_mtime > 1


def test_the_digest_follows_cpu_qemu_and_kernel(qemu, tmp_path, monkeypatch):
    def digest(model, mhz=2000):
        this_machine.CPUINFO.write_text(f"model name\t: {model}\ncpu MHz\t: {mhz}\n\n")
        return this_machine.digest()

    monkeypatch.setattr(this_machine, "CPUINFO", tmp_path / "cpuinfo")
    assert digest("EPYC") == digest("EPYC", mhz=3100)
    seen = {digest("EPYC"), digest("Xeon")}
    os.utime(qemu, (5, 5))
    seen.add(digest("Xeon"))
    monkeypatch.setattr("platform.release", lambda: "another")
    assert len({*seen, digest("Xeon")}) == 4


def test_a_lab_ignores_the_users_ssh_config(plan, state, tmp_path, monkeypatch):
    def stop(connection):
        raise InterruptedError(f"port {connection.port}.")

    (tmp_path / ".ssh").mkdir()
    (tmp_path / ".ssh" / "config").write_text("Host *\n  Port 2222\n")
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setattr("fabric.Connection.open", stop)
    shells = {22: Lab(plan, state, wanted_accel="tcg").shell, 2222: SshShell(tmp_path / "key")}
    for port, shell in shells.items():
        with pytest.raises(InterruptedError, match=rf"port {port}\."):
            shell._connect(plan.arbitrator)


def test_of_the_users_plugins_the_lab_gets_only_that_for_libvirt(state, tmp_path, monkeypatch):
    plugins = {"vagrant-libvirt": {"ruby_version": "3.3.8"}, "vagrant-hostmanager": {}}
    (tmp_path / "plugins.json").write_text(json.dumps({"installed": plugins}))
    monkeypatch.setenv("VAGRANT_HOME", str(tmp_path))
    monkeypatch.setattr(vagrant_plugin, "PACKAGED", tmp_path)
    vagrant_plugin.lend_plugin(state.folder)
    lent = json.loads((state.folder / "plugins.json").read_text())["installed"]
    assert lent == {"vagrant-libvirt": plugins["vagrant-libvirt"]}
    assert (state.folder / "gems").readlink() == tmp_path / "gems"


def test_under_sudo_the_plugin_is_found_in_the_callers_home(tmp_path, monkeypatch):
    (tmp_path / ".vagrant.d").mkdir()
    (tmp_path / ".vagrant.d/plugins.json").write_text('{"installed": {"vagrant-libvirt": 1}}')
    monkeypatch.setenv("HOME", str(tmp_path / "root"))
    monkeypatch.setenv("SUDO_USER", "ops")
    monkeypatch.setattr("pwd.getpwnam", {"ops": SimpleNamespace(pw_dir=str(tmp_path))}.get)
    assert vagrant_plugin.users_plugin() == 1


def test_debians_keys_are_named_where_apt_lacks_them(tmp_path, monkeypatch):
    monkeypatch.setattr(debian, "TRUSTED", tmp_path)
    assert debian.keyrings() == [debian.KEYRING]
    (tmp_path / "debian-archive-trixie-stable.asc").touch()
    assert debian.keyrings() == []
