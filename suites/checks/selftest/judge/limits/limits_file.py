"""Variants of the shipped objectives file, and the error messages about them."""

from collections.abc import Callable
from copy import deepcopy
from typing import Any

import pytest
from quorate.errors import InputError
from quorate.judge.limits import DEFAULT, FileLimits, load
from quorate.plan.strict_yaml import content

from suites.checks.selftest.plans import as_yaml

SHIPPED: dict[str, Any] = content(DEFAULT, FileLimits)
Change = Callable[[dict[str, Any]], object]


def refusal(file, content):
    """Return the error message about a file with this content, without the file's name."""
    file.write_bytes(content if isinstance(content, bytes) else content.encode())
    with pytest.raises(InputError) as error:
        load(file)
    text = str(error.value)
    assert text.startswith(f"{file}: ")
    assert "\n" not in text
    return text.removeprefix(f"{file}: ")


def changed(change):
    """Return the shipped file with its limits for a power cut changed."""
    raw = deepcopy(SHIPPED)
    change(raw["power_cut"])
    return as_yaml(raw)


def with_longest(value):
    """Return the shipped file with a text as the longest outage of the hit guest's reads."""
    raw = changed(lambda limits: limits["hit"]["reads"].update(longest_s="HERE"))
    assert "longest_s: HERE" in raw
    return raw.replace("longest_s: HERE", f"longest_s: {value}")
