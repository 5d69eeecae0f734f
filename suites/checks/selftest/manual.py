"""The pages of the manual, and the samples in them that tests check."""

import re

from quorate.paths import CHECKOUT

PAGES = sorted([*CHECKOUT.glob("*.md"), *CHECKOUT.glob("docs/**/*.md")])
SAMPLE = re.compile(r"(?s)<!-- sample: ([\w-]+) -->\s*```\w*\n(.*?)```")


def name_of(page):
    return str(page.relative_to(CHECKOUT))


def samples():
    """Return the name and the text of each fenced block below a `<!-- sample: NAME -->`."""
    return [one for page in PAGES for one in SAMPLE.findall(page.read_text("utf-8"))]


def sample(name):
    """Return the block of that name, on whichever page it stands."""
    found = [text for marked, text in samples() if marked == name]
    assert len(found) == 1, f"{len(found)} blocks of the manual follow <!-- sample: {name} -->"
    return found[0]


def assert_is_excerpt(block, output):
    """A line of three dots stands for any lines."""
    printed = "".join(f"{line.rstrip()}\n" for line in output.splitlines())
    assert re.search("(?s:.*)".join(map(re.escape, block.split("...\n"))), printed), printed
