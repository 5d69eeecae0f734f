"""The names of a test, as pytest's id and the test's folder have them."""

import re

REPEAT = re.compile(r"\[repeat\d+\]|-repeat\d+|(?<=\[)repeat\d+-")
"""The part of a test's name that tells its repeats apart."""
FUNCTION = re.compile(r"\.py(?:\.|::)(?:\w+(?:\.|::))*?(test_\w+)(\[.*\])?")


def names_of_test(test: str) -> list[str]:
    """Return the function of `test`, and the same with its parameters if it has any.

    Example:
        names_of_test("suites.a.py.test_cut[web-repeat2]")  # ["test_cut", "test_cut[web]"]
    """
    match = FUNCTION.search(REPEAT.sub("", test))
    if not match:
        return []
    function, parameters = match.groups()
    return [function, function + parameters] if parameters else [function]
