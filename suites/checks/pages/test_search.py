"""`make pages`: the manual's search finds what an administrator types."""

import json
import subprocess
import sys

import pytest
from quorate.paths import CHECKOUT

pytestmark = pytest.mark.slow
AS_A_WORKER = """
globalThis.fetch = async (file) => ({ json: () => require(`./${file}`) });
globalThis.postMessage = ({ results }) => results && console.log(JSON.stringify(results));
require("./worker.js");
onmessage({ data: { init: true } }).then(() => onmessage({ data: { query: process.argv[1] } }));
"""


@pytest.fixture(scope="module")
def search(tmp_path_factory):
    """Build the site, and return a function that lists where a query is found."""
    site = tmp_path_factory.mktemp("site")
    subprocess.run([sys.executable, "-m", "mkdocs", "build", "-d", site], cwd=CHECKOUT, check=True)

    def locations(query):
        words = ["node", "-e", AS_A_WORKER, "--", query]
        found = json.loads(subprocess.check_output(words, cwd=site / "search"))
        return [one["location"] for one in found]

    return locations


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


def test_a_heading_comes_first(search):
    """Other sections mention that step too."""
    assert search("grow a disk")[0] == "runbook.html#grow-a-disk"


@pytest.mark.parametrize("query", ['"brain split"', '""', "no-such-word:"])
def test_what_no_page_has_finds_nothing(search, query):
    """In quotes, the order of the words counts."""
    assert search(query) == []
