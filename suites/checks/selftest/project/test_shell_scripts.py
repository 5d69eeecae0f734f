"""`make lint` finds a mistake in a new shell script, also outside a git repository."""

import pytest
from quorate.paths import CHECKOUT

from suites.checks.shell_scripts import check, scripts, unchecked


@pytest.mark.parametrize(
    ("name", "first_line"),
    [
        ("new.sh", "#!/bin/sh"),
        (".ci/new", "#!/usr/bin/env bash"),
        ("harness/site/part.sh", "# shellcheck shell=sh"),
    ],
)
def test_a_new_script_must_quote_its_argument(tmp_path, capfd, name, first_line):
    script = tmp_path / name
    script.parent.mkdir(parents=True, exist_ok=True)
    script.write_text(f'{first_line}\nls "$1"\n')
    assert check(tmp_path) == 0
    script.write_text(f"{first_line}\nls $1\n")
    assert check(tmp_path) == 1
    assert "SC2086" in capfd.readouterr().out


def test_each_script_that_is_left_out_exists():
    assert unchecked() - scripts(CHECKOUT) == set()
