"""The request of the command that has started this process of pytest."""

import json
from pathlib import Path

import pytest

from quorate.runs.request import RunRequest

KEY = "quorate_request"
"""The destination of the option, and its key in `workerinput`."""
REQUEST = pytest.StashKey[RunRequest]()


def request_of(config: pytest.Config) -> RunRequest:
    """Return the request of a gate or a night, or else an empty one.

    A worker gets it from its controller, because the file may be on another machine.
    """
    if REQUEST not in config.stash:
        values, file = getattr(config, "workerinput", {}).get(KEY), config.getoption(KEY, None)
        if values is None:
            values = json.loads(Path(file).read_bytes()) if file else {}
        config.stash[REQUEST] = RunRequest(**values)
    return config.stash[REQUEST]
