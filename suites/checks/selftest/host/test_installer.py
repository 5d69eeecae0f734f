"""The manual and the recipes install Quorate in one way. `make foreign` pastes its block."""

import re

import pytest
from quorate.paths import CHECKOUT

from suites.checks.selftest.manual import PAGES, assert_is_excerpt, sample


def installing_lines(text):
    lines = (line.partition("  #")[0].strip() for line in text.splitlines())
    return [line for line in lines if re.search(r"/opt/uv(/bin|$)|XDG_|libvirt-dev", line)]


@pytest.mark.parametrize("recipe", ["Jenkinsfile", "github.yml", "gitlab.yml"])
def test_each_recipe_installs_with_the_lines_of_the_manuals_block(recipe):
    of_block = installing_lines(sample("install"))
    assert "uv tool install" in of_block[-1]
    assert installing_lines((CHECKOUT / "examples/ci" / recipe).read_text()) == of_block


def test_the_manual_names_no_other_installer():
    pages = (page for page in PAGES if page.name != "CHANGELOG.md")
    assert [page.name for page in pages if "pipx" in page.read_text("utf-8")] == []


def test_the_readme_shows_the_real_output_of_its_first_command(quorate, monkeypatch):
    monkeypatch.chdir(CHECKOUT)
    assert_is_excerpt(sample("first-check"), quorate("check", "examples/cluster-with-mistakes").out)
