"""Makes the environment of `make check`, also with a Python that lacks ensurepip.

Debian and Ubuntu have ensurepip in a package of its own, which only root can install. Started by
its path, before anything is installed: `python3 light_venv.py FOLDER`.
"""

import hashlib
import html
import importlib.util
import os
import re
import subprocess
import sys
import urllib.request
import venv
from pathlib import Path
from urllib.parse import urljoin

PIP = "pip-26.3.1-py3-none-any.whl"
PIP_SHA256 = "5a08f47025d7d2502ca1434017098ba9ad26ab253cbfde8065aa4accc0d22afb"


def make(folder: Path) -> None:
    """Make a virtual environment with pip."""
    has_pip = importlib.util.find_spec("ensurepip") is not None
    venv.create(folder, clear=True, symlinks=True, with_pip=has_pip)
    if not has_pip:
        wheel = folder / PIP
        wheel.write_bytes(_pip())
        install = (wheel / "pip", "install", "-qq", "--no-index", "--no-compile", wheel)
        subprocess.run([folder / "bin/python", *install], check=True)
        wheel.unlink()


def _pip() -> bytes:
    index = os.environ.get("PIP_INDEX_URL", "https://pypi.org/simple").rstrip("/") + "/pip/"
    with urllib.request.urlopen(index, timeout=60) as page:
        link = re.search(rf'href="([^"]*{re.escape(PIP)}[^"]*)"', page.read().decode())
    if link is None:
        raise OSError(f"the index has no {PIP}")
    with urllib.request.urlopen(urljoin(index, html.unescape(link[1])), timeout=60) as file:
        content: bytes = file.read()
    if hashlib.sha256(content).hexdigest() != PIP_SHA256:
        raise OSError(f"{PIP} has another hash")
    return content


if __name__ == "__main__":
    try:
        make(Path(sys.argv[1]))
    except (OSError, subprocess.CalledProcessError) as error:
        way_out = "check https_proxy and PIP_INDEX_URL, or install the package python3.15-venv"
        sys.exit(f"quorate: pip cannot be installed ({error}); {way_out}")
