"""`make pages`: the manual finds what an administrator types, and prints whole commands."""

import subprocess
import sys
from urllib.parse import urlencode

import pytest
from quorate.paths import CHECKOUT

from suites.checks.pages.reading import A4, cut_off_on_paper

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    """The folder of the built manual."""
    site = tmp_path_factory.mktemp("site")
    subprocess.run([sys.executable, "-m", "mkdocs", "build", "-d", site], cwd=CHECKOUT, check=True)
    return site


@pytest.fixture(scope="module")
def search(browser, site):
    """A function that lists where a query is found, if the manual is opened from the disk."""
    with browser.new_page(offline=True) as page:

        def locations(query):
            page.goto(f"{site.as_uri()}/search.html?{urlencode({'q': query})}")
            assert "Searching..." not in page.inner_text("#mkdocs-search-results")
            links = page.eval_on_selector_all("article a", "all => all.map(one => one.href)")
            return [link.removeprefix(f"{site.as_uri()}/") for link in links]

        yield locations


@pytest.mark.parametrize(
    ("query", "page"),
    [
        ('"split brain"', "runbook.html"),
        ("split brain", "reference/glossary.html"),
        ("STONITH timeout", "reference/glossary.html"),
        ("--no-fence-status", "monitoring.html"),
        ("--freeze-on-failure", "lab.html"),
        ("token: 3000", "findings.html"),
        ("connect://", "existing-cluster.html"),
        ("RTO", "verdicts.html"),
    ],
)
def test_a_word_finds_its_page(search, query, page):
    """Quotes, colons and the dashes of an option are no operators."""
    assert page in {location.partition("#")[0] for location in search(query)}


@pytest.mark.parametrize(
    ("word", "pages"),
    [
        ("PASS", ("verdicts.html", "reference/glossary.html")),
        ("stonith", "reference/glossary.html"),
    ],
)
def test_a_definition_comes_first(search, word, pages):
    """Many sections have such a word, some in their heading."""
    assert search(word)[0].startswith(pages)


def test_a_heading_comes_first(search):
    """Other sections mention that step too."""
    assert search("grow a disk")[0] == "runbook.html#grow-a-disk"


@pytest.mark.parametrize("query", ['"brain split"', '""', "no-such-word:"])
def test_what_no_page_has_finds_nothing(search, query):
    """In quotes, the order of the words counts."""
    assert search(query) == []


def test_paper_cuts_off_no_command_and_no_table(browser, site):
    """The runbook has commands that are twice as wide as A4."""
    with browser.new_page(viewport=A4, offline=True) as page:
        for name in ("runbook", "migration", "tutorial", "findings", "reference/commands"):
            page.goto((site / f"{name}.html").as_uri())
            assert cut_off_on_paper(page) == [], name
