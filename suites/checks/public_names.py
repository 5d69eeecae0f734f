"""Part of `make lint`: the shipped suites and examples use only what a user's suite may use."""

import ast
import re
import sys

import quorate
from quorate.paths import CHECKOUT

FILES = sorted(
    file
    for top in ("suites", "examples")
    for file in (CHECKOUT / top).rglob("*.py")
    if not file.is_relative_to(CHECKOUT / "suites/checks")
)
INTERNAL = re.compile(
    rf"(quorate|q)\.(?!({'|'.join(quorate.__all__)}|suites(?!\.checks))\b)"
    r"|(harness|fixtures|suites|living_cluster)\."
    r"|(\w+\.)*(cluster|as_installed|bare_machines|migration)\.(target|timeline|lab|_\w+)$"
)


def names(source):
    """Yield each import and each chain of attributes, with its line."""
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Attribute):
            yield node.lineno, ast.unparse(node)
        elif isinstance(node, ast.Import):
            yield from ((node.lineno, one.name) for one in node.names)
        elif isinstance(node, ast.ImportFrom):
            yield from ((node.lineno, f"{node.module}.{one.name}") for one in node.names)


def internal(source):
    """Return the names that are not public, with their lines."""
    return [(line, name) for line, name in names(source) if INTERNAL.match(name)]


if __name__ == "__main__":
    found = [
        f"{file.relative_to(CHECKOUT)}:{line}: {name} is not public; see docs/own-suite.md"
        for file in FILES
        for line, name in internal(file.read_bytes())
    ]
    sys.exit("\n".join(found) or None)
