"""Writes a page: one HTML file that runs no script and loads nothing."""

import os
import re
import shlex
from collections.abc import Callable, Iterable, Mapping
from pathlib import Path
from urllib.parse import quote

from jinja2 import Environment, FileSystemLoader, StrictUndefined
from markupsafe import Markup, escape

from quorate.files import write_text

TEMPLATES = Path(__file__).parent / "templates"


def write_html(
    template: str,
    page: Path,
    filters: Iterable[Callable[..., object]],
    values: Mapping[str, object],
) -> None:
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
    jinja.filters |= {function.__name__: function for function in (*filters, coded)}
    jinja.filters["link"] = lambda file: quote(os.fsencode(relative(file)))
    jinja.filters["argument"] = lambda file: shlex.quote(relative(file))
    text = jinja.get_template(f"{template}.html.j2").render(values)
    write_text(page, text.encode(errors="replace").decode())  # a file's name may be no text


def coded(text: str) -> Markup:
    """Return a text with its `backticks` as markup."""
    return Markup(re.sub("`(.+?)`", r"<code>\1</code>", str(escape(text))))
