"""Quorate, an acceptance test harness for small high-availability clusters.

A test imports the names that it needs from here. Objects of the running cluster, such as `cluster`,
`guest`, `probe`, `inject` and `objectives`, are pytest fixtures.

Example:
    from quorate import PowerOff, fenced, runs_on

    def test_guest_moves(cluster, guest, probe, inject, objectives):
        victim = cluster.host_of(guest)
        probe.require(objectives.power_cut.hit)
        with inject(PowerOff(victim)):
            cluster.wait_until(fenced(victim) & runs_on(guest, cluster.peer_of(victim)))
            probe.wait_until_answered()
"""

from functools import cache
from importlib import import_module


def __getattr__(name: str) -> object:
    """Import a public name from its module, on first use. `__init__.pyi` lists the names.

    So `quorate doctor` runs without libraries, and an installed pytest plugin costs nothing.
    """
    modules = _modules()
    if name == "__all__":
        return [*modules]
    if name not in modules:
        raise AttributeError(f"module 'quorate' has no attribute {name!r}")
    return getattr(import_module(modules[name]), name)


def __dir__() -> list[str]:
    """Return the public names, for a person at a prompt."""
    return [*_modules()]


@cache
def _modules() -> dict[str, str]:
    """Return the module of each public name."""
    import ast
    from pathlib import Path

    lines = ast.parse(Path(__file__).with_suffix(".pyi").read_text(encoding="utf-8")).body
    imports = [line for line in lines if isinstance(line, ast.ImportFrom) and line.module]
    return {name.name: str(one.module) for one in imports for name in one.names}
