"""The keys of a pytest.ini, as people write them."""

from pathlib import Path

import pytest
from quorate.project.keys import NAMES, PREFIX, Keys, keys_of
from quorate.pytest_plugin.options import OF_THE_NIGHT

BOTH = Keys(nodes=["root@a", "root@b"])


@pytest.mark.parametrize(
    ("lines", "keys"),
    [
        ("quorate_nodes = root@a root@b", BOTH),
        ("quorate_nodes = root@a, root@b  # the shop's nodes", BOTH),
        ("quorate_nodes =\n  root@a ; left\n  # root@c\n  root@b,", BOTH),
        ('quorate_nodes = "root@a root@b"', BOTH),
        ("quorate_nodes = ssh://me@[::1]:22", Keys(nodes=["ssh://me@[::1]:22"])),
        ("quorate_sudo = TRUE", Keys(sudo=True)),
        ("quorate_sudo = on # we are not root", Keys(sudo=True)),
        ("quorate_sudo = No\nlog_file = log", Keys()),
        ("quorate_guests = shop,db", Keys(guests=["shop", "db"])),
        ("quorate_files = 'my files', b#1 x,y", Keys(files=["my files", "b#1", "x,y"])),
        ("quorate_ssh = ssh -Ja,b 'c#d e' # jump", Keys(ssh=["ssh", "-Ja,b", "c#d e"])),
    ],
)
def test_a_usual_form_is_read(tmp_path, lines, keys):
    (tmp_path / "x,y").touch()
    (tmp_path / "pytest.ini").write_text(f"[pytest]\n{lines}\n")
    assert keys_of(tmp_path) == keys


@pytest.mark.parametrize(
    ("lines", "why"),
    [
        ("quorate_node = a", "quorate_node: no such key; did you mean quorate_nodes?"),
        ("quorate-guests = a", "did you mean quorate_guests?"),
        ("qourate_files = a", "did you mean quorate_files?"),
        ("quorate_plan = twin", "options belong in addopts"),
        ("[other]\nquorate_nodes = a", "move it below [pytest]"),
        ("[quorate]\nnodes = a", "[quorate] is not read"),
        ("quorate_nodes = [a, b]", "quorate_nodes: write only hosts"),
        ("quorate_nodes = -p 22 a", "quorate_nodes: write only hosts"),
        ("quorate_nodes = a\n  quorate_sudo = true", "quorate_nodes: write only hosts"),
        ("quorate_sudo = ture", "quorate_sudo: write true or false"),
        ("quorate_ssh = -p 22", "quorate_ssh: write the program"),
        ("quorate_ssh = 'ssh -p 22'", "without quotes"),
        ("quorate_files = 'a #b'", "quorate_files: No closing quotation"),
        ("quorate_files = 'a", "quorate_files: No closing quotation"),
    ],
)
def test_a_nightly_run_refuses_a_mistake(quorate, tmp_path, monkeypatch, lines, why):
    monkeypatch.chdir(tmp_path)
    Path("pytest.ini").write_text(f"[pytest]\naddopts = --quorate-plan=twin\n{lines}\n")
    quorate("night", "--collect-only").refuses(why)


def test_pytest_knows_the_same_keys():
    assert {PREFIX + name for name in NAMES} == {*OF_THE_NIGHT}
