"""The browser of all tests here, and a project whose gate needs no lab."""

import shutil

import pytest

from suites.checks.selftest.conftest import (
    no_lab as no_lab,
    quorate as quorate,
    terminal as terminal,
)
from suites.checks.selftest.gate.conftest import stand_in as stand_in

QUIET = ["--disable-gpu", "--disable-quic", "--disable-background-networking", "--disable-sync"]


@pytest.fixture(scope="package")
def browser():
    """The Chromium of this machine."""
    from playwright.sync_api import sync_playwright

    chromium = shutil.which("chromium") or pytest.exit("no browser: apt-get install chromium", 2)
    with sync_playwright() as playwright:
        yield playwright.chromium.launch(executable_path=chromium, args=QUIET)
