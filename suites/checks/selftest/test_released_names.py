"""What earlier releases offered can still be imported."""

import subprocess
import sys
from importlib import import_module
from pathlib import Path
from pkgutil import resolve_name

import pytest
from quorate.errors import OldName
from quorate.former import hook, names
from quorate.paths import CHECKOUT


def rows(*tables):
    return [(module, *row) for table in tables for module in table for row in table[module].items()]


@pytest.mark.parametrize("in_checkout", [True, False])
def test_each_import_of_a_released_suite_or_manual_resolves(tmp_path, in_checkout):
    lines = Path(__file__).with_name("released_names.txt").read_text().splitlines()
    listed = [line.split() for line in lines if not line.startswith("#")]
    imports = [f"from {module} import {', '.join(found)}" for module, *found in listed]
    command = [sys.executable, "-W", "ignore", "-c", "\n".join(["import harness", *imports])]
    folder = CHECKOUT if in_checkout else tmp_path
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr


def test_a_moved_name_gives_the_new_one_and_warns_its_user():
    for module, old, new in rows(names.MOVED):
        with pytest.warns(OldName, match=new) as warned:
            found = getattr(import_module(f"quorate.{module}"), old)
        assert (found, warned[0].filename) == (resolve_name(f"quorate.{new}"), __file__)


def test_each_old_member_has_its_function():
    for module, old, new in rows(names.ATTRIBUTES, names.METHODS):
        assert resolve_name(f"quorate.{module}:{old}")
        assert callable(resolve_name(f"quorate.{new}"))


def test_a_module_that_is_gone_keeps_its_names(monkeypatch):
    monkeypatch.setitem(names.MOVED, "host.gone", {"Old": "errors.OldName"})
    monkeypatch.setattr(hook, "MODULES", {"quorate.host.gone"})
    with pytest.warns(OldName):
        assert import_module("quorate.host.gone").Old is OldName
