"""Each call of `vagrant` in the checkout works, or names the command of Quorate that does it."""

import os
import re
import subprocess

import pytest
from quorate.lab.machines import VAGRANTFILE
from quorate.paths import CHECKOUT

pytestmark = pytest.mark.programs


@pytest.fixture
def vagrant(tmp_path):
    apart = {name: str(tmp_path / name) for name in ("VAGRANT_HOME", "VAGRANT_DOTFILE_PATH")}
    env = os.environ | apart | {"VAGRANT_CHECKPOINT_DISABLE": "1"}
    return lambda line: subprocess.run(
        ["vagrant", *line.split()],
        cwd=CHECKOUT,
        env=env,
        capture_output=True,
        text=True,
        check=False,
    )


@pytest.mark.parametrize(
    ("line", "instead"),
    [("up alpha", "up"), ("destroy -f", "down --discard"), ("package", "--help")],
)
def test_a_command_for_a_machine_ends_with_one_line(vagrant, line, instead):
    done = vagrant(line)
    [said] = done.stderr.splitlines()
    assert (done.returncode, done.stdout) == (1, "")
    assert said.endswith(f"type: quorate {instead}")


@pytest.mark.parametrize("line", ["--help", "global-status"])
def test_any_other_command_works(vagrant, line):
    done = vagrant(line)
    assert done.stdout
    assert not done.stderr


def test_each_named_command_exists(quorate):
    named = {*re.findall(r"(?:'|&& )quorate ([a-z]+(?: --\w+)?)", VAGRANTFILE.read_text())}
    assert len(named) > 5
    assert {quorate(*words.split(), "--help").code for words in named} == {0}
