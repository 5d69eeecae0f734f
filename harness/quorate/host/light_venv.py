"""Makes the environment of `make check`.

It is started by its path, before anything is installed: `python3 light_venv.py FOLDER`.
"""

import importlib.util
import sys
import venv

if __name__ == "__main__":
    if not importlib.util.find_spec("ensurepip"):  # Debian and Ubuntu package it separately
        package = f"python3.{sys.version_info.minor}-venv"
        sys.exit(f"quorate: this Python has no pip; install the package {package}")
    venv.create(sys.argv[1], clear=True, symlinks=True, with_pip=True)
