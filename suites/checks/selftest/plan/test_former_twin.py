"""A twin without the real sizes, and a change of a size."""

import re
from pathlib import Path
from types import SimpleNamespace

import pytest
from quorate.errors import InputError
from quorate.plan.load import _warn_once, load

from suites.checks.selftest.gate.company import company, twin_of

FORMER = Path(__file__).parents[1] / "site/twin-0.3.0"
AGAIN = r"this twin is from 0\.5\.0 or earlier, .*; make it again with `quorate twin`$"


def test_a_real_size_needs_a_new_twin(monkeypatch):
    monkeypatch.setattr("psutil.virtual_memory", lambda: SimpleNamespace(total=16 << 30))
    plan = load(FORMER)
    with pytest.raises(InputError, match=AGAIN):
        load(FORMER, settings=[f"guests.{plan.vms[0]}.memory_mib=8192"])
    with pytest.raises(InputError, match=AGAIN):
        load(FORMER, settings=[f"nodes.{plan.data_nodes[0]}.memory_mib=65536"])


def test_a_size_of_the_lab_still_works_with_a_warning(caplog):
    _warn_once.cache_clear()
    vm = load(FORMER).vms[0]
    assert load(FORMER, settings=[f"guests.{vm}.memory_mib=256"]).vms[0].memory_mib == 256
    assert re.search(AGAIN, caplog.messages[-1])


def test_another_change_gets_no_warning(caplog):
    _warn_once.cache_clear()
    assert load(FORMER, settings=["corosync.token_ms=4000"]).corosync.token_ms == 4000
    assert not caplog.messages


def test_a_new_twin_without_sizes_names_what_it_lacks(tmp_path):
    files = company(tmp_path / "files", {"mail": 4})
    (files / "mail.xml").unlink()
    with pytest.raises(InputError, match=r"this twin has the lab's sizes.*virsh dumpxml"):
        load(twin_of(files), settings=["guests.mail.memory_mib=8192"])
