"""Writes a page: one HTML file that runs no script and loads nothing."""

import os
import re
import shlex
from collections.abc import Callable, Iterable, Mapping
from functools import cache
from pathlib import Path
from urllib.parse import quote

from jinja2 import Environment, FileSystemLoader, StrictUndefined
from markupsafe import Markup, escape

from quorate.outputs import PAGE

TEMPLATES = Path(__file__).parent / "templates"


def write_html(
    template: str,
    page: Path,
    filters: Iterable[Callable[..., object]],
    values: Mapping[str, object],
) -> None:
    """Write a page. All values are escaped, and links are relative, so its folder can be moved.

    Raises:
        InputError: `page` is a file of the user's.
        LabError: it cannot be written.
    """

    @cache
    def relative(file: Path) -> str:
        """Return the path of `file` relative to the folder of the page."""
        return os.path.relpath(file.resolve(), page.parent.resolve())

    jinja = _environment(filters)
    jinja.filters["link"] = lambda file: quote(os.fsencode(relative(file)))
    jinja.filters["argument"] = lambda file: shlex.quote(relative(file))
    text = jinja.get_template(f"{template}.html.j2").render(values)
    PAGE.write(page, text)


def render(template: str, values: Mapping[str, object]) -> str:
    """Return a part of a page or a picture. All values are escaped."""
    return _environment(()).get_template(f"{template}.j2").render(values)


def _environment(filters: Iterable[Callable[..., object]]) -> Environment:
    """Return a Jinja environment for the templates that escapes values and has `filters`."""
    jinja = Environment(
        loader=FileSystemLoader(TEMPLATES),
        autoescape=True,
        undefined=StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
    )
    jinja.filters |= {function.__name__: function for function in (*filters, coded)}
    return jinja


def coded(text: str) -> Markup:
    """Return `text` as escaped HTML, with each part in backticks as a code element."""
    return Markup(re.sub("`(.+?)`", r"<code>\1</code>", str(escape(text))))
