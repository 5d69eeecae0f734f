"""Pages for people. Each is one HTML file that runs no script and loads nothing."""

import os
import re
import shlex
from collections.abc import Mapping
from pathlib import Path
from urllib.parse import quote

from jinja2 import Environment, FileSystemLoader, StrictUndefined
from markupsafe import Markup, escape

from quorate.files import write_text
from quorate.report.drawing import draw_levels
from quorate.report.entry import parts, promise_of
from quorate.report.overview import Overview
from quorate.report.sentences import sentence
from quorate.report.verdicts import describe, reasons, spread

TEMPLATES = Path(__file__).parent / "templates"
FILTERS = (describe, draw_levels, parts, promise_of, reasons, sentence, spread)


def write_report(runs: Mapping[str, Path], page: Path) -> None:
    """Write the page of one or more stored runs, given by their names.

    Raises:
        InputError: a file of a run is damaged.
        LabError: the page cannot be written.
    """
    write_page("report", page, all=Overview(runs))


def write_page(template: str, page: Path, **values: object) -> None:
    """Write a page. All values are escaped, and links are relative, so its folder can be moved.

    Raises:
        LabError: it cannot be written.
    """

    def relative(file: Path) -> str:
        return os.path.relpath(file.resolve(), page.parent.resolve())

    jinja = Environment(
        loader=FileSystemLoader(TEMPLATES),
        autoescape=True,
        undefined=StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
    )
    jinja.filters |= {function.__name__: function for function in FILTERS}
    jinja.filters["coded"] = lambda text: Markup(
        re.sub("`(.+?)`", r"<code>\1</code>", escape(text))
    )
    jinja.filters["link"] = lambda file: quote(os.fsencode(relative(file)))
    jinja.filters["argument"] = lambda file: shlex.quote(relative(file))
    text = jinja.get_template(f"{template}.html.j2").render(values)
    write_text(page, text.encode(errors="replace").decode())  # a file's name may be no text
