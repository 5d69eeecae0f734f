"""The names of earlier releases. Only the entry points import this package.

`names.py` lists what was renamed within `quorate`, and `modules.toml` the modules of version 0.1.0.
"""

from importlib.machinery import ModuleSpec


def find(name: str) -> ModuleSpec | None:
    """Answer `quorate.pth`, which asks for each import of `harness`, `fixtures` or `suites`."""
    from quorate.former.packages import spec_of

    return spec_of(name)
