"""Ask quorate-safe what runs where when a VM has left."""

import json
import subprocess
import sys
from pathlib import Path
from tempfile import NamedTemporaryFile
from typing import Any
from xml.etree.ElementTree import Element, tostring

from .hosts import Refusal

HERE = Path(__file__).resolve().parent
SOURCE = HERE.parents[2] if HERE.with_name("safe").is_dir() else HERE / "quorate-safe"
"""Where the code of quorate-safe is: in Quorate's package, or in the archive of a node's copy."""
START = f"""
import sys
sys.path[0] = {str(SOURCE)!r}
import types
sys.modules["quorate"] = types.ModuleType("quorate")
sys.modules["quorate"].__path__ = [{str(SOURCE / "quorate")!r}]
import quorate.programs.safe.__main__
"""
"""Starts quorate-safe without Quorate's own `__init__.py`, which a node's Python cannot read."""


def require_harmless(vm: str, without: Element) -> None:
    """Raise Refusal unless all other resources stay as they are when `vm` is removed.

    `without` is the configuration afterwards.
    """
    answer = _forecast_removal(vm, without)
    if "unknown" in answer:
        raise Refusal(f"cannot tell what runs where without {vm}: {answer['unknown']}")
    if harms := "; ".join(harm["text"] for harm in answer["harms"]):
        raise Refusal(f"without {vm}, {harms}; change the constraints or the stickiness first")


def _forecast_removal(vm: str, without: Element) -> dict[str, Any]:
    """Return the JSON answer of quorate-safe for the removal of `vm`, which leaves `without`."""
    with NamedTemporaryFile(buffering=0) as file:
        file.write(tostring(without))
        command = [sys.executable, "-c", START, "--json", "--if", "remove", vm, file.name]
        result = subprocess.run(command, input="", capture_output=True, text=True, check=False)
    try:
        return dict(json.loads(result.stdout))
    except ValueError:
        errors = result.stderr.splitlines()
        last = errors[-1] if errors else ""
        return {"unknown": f"{last}; replace the programs with those of `quorate programs`"}
