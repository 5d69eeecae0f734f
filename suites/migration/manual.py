"""The commands of docs/migration.md. README.md is a link to it, so that it is installed too."""

import re
from pathlib import Path

PAGE = Path(__file__).with_name("README.md")
SCRIPT = Path(__file__).with_name("quorate-disk")


def steps() -> dict[str, str]:
    """Return the shell commands of each section that has some, by its heading."""
    sections = PAGE.read_text(encoding="utf-8").split("\n## ")
    blocks = {
        text.partition("\n")[0]: re.findall(r"(?s)```sh\n(.*?)```", text) for text in sections
    }
    return {heading: "".join(found) for heading, found in blocks.items() if found}
