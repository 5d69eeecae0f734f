"""The script for VirtualDomain's monitor resumes only a VM that a person has paused."""

import os
import subprocess

import pytest
from lxml import etree
from quorate.site import paused_vms

from suites.checks.selftest.site.example import edited

DEFINITION = (
    "<domain type='kvm'>\n  <name>mail server</name>\n  <os><name>other</name></os>\n</domain>"
)


@pytest.mark.parametrize(
    ("state", "interval_ms", "is_resumed"),
    [
        ("paused (user)", "10000", True),
        ("paused (user)", "0", False),
        ("paused (migrating)", "10000", False),
        ("paused (I/O error)", "10000", False),
        ("running (booted)", "10000", False),
    ],
)
def test_the_monitor_resumes_a_vm_only_after_a_pause_by_hand(
    tmp_path, state, interval_ms, is_resumed
):
    programs = {
        "script": paused_vms.SCRIPT,
        "virsh": f'#!/bin/sh\n[ "$1" = domstate ] && echo "{state}" || echo "$1 [$2]"\n',
        "logger": "#!/bin/sh\n",
    }
    for name, text in programs.items():
        (tmp_path / name).write_text(text)
        (tmp_path / name).chmod(0o755)
    (tmp_path / "mail.xml").write_text(DEFINITION)
    environment = {
        "PATH": f"{tmp_path}:{os.environ['PATH']}",
        "OCF_RESKEY_config": str(tmp_path / "mail.xml"),
        "OCF_RESKEY_CRM_meta_interval": interval_ms,
    }
    output = subprocess.check_output([tmp_path / "script"], env=environment, text=True)
    assert output == ("resume [mail server]\n" if is_resumed else "")


@pytest.mark.programs
def test_the_fix_goes_into_the_monitor_so_that_no_vm_restarts(quorate, tmp_path):
    cluster = edited(tmp_path / "cluster", f"crm.txt | monitor_scripts={paused_vms.PATH} |")
    quorate("check", cluster, "--fixes", tmp_path / "new", "--choose", "paused-vm-unnoticed")
    assert "- Nothing stops, restarts or moves" in (tmp_path / "new/fixes/steps.md").read_text()

    quorate("twin", tmp_path / "new", "--into", tmp_path / "twin")
    twin = etree.parse(tmp_path / "twin/cib.xml")
    in_monitor = "//op[@name='monitor']/instance_attributes/nvpair[@name='monitor_scripts']/@value"
    assert twin.xpath(in_monitor) == [paused_vms.PATH]


def test_a_twin_does_not_copy_another_script_of_a_monitor(quorate, tmp_path):
    own_script = "crm.txt | monitor interval=30s | monitor interval=30s monitor_scripts=/opt/own"
    quorate("twin", edited(tmp_path / "cluster", own_script), "--into", tmp_path / "twin")
    assert "/opt/own" not in (tmp_path / "twin/cib.xml").read_text()
