"""The JSON schema of a plan, for editors. `python -m quorate.plan.schema` writes the file."""

import json
from typing import Any

from quorate.files import write_text
from quorate.paths import FIXTURES
from quorate.plan.parts import KINDS
from quorate.plan.plan import Plan

FILE = FIXTURES / "lab.schema.json"


def schema() -> str:
    """Return the text of the schema file. It requires no key, since a plan may leave out each."""
    whole: dict[str, Any] = Plan.model_json_schema()
    for part in (whole, *whole["$defs"].values()):
        part.pop("required", None)
    for kind in KINDS:  # `null` removes a node or a guest
        parts = whole["properties"][kind]
        parts["additionalProperties"] = {"anyOf": [parts["additionalProperties"], {"type": "null"}]}
    return json.dumps(whole, indent=1) + "\n"


if __name__ == "__main__":
    write_text(FILE, schema())
