"""The list of the invariants."""

from quorate.judge.invariants.catalogue import CATALOGUE


def test_the_invariants_are_numbered_from_1_to_13():
    assert list(dict.fromkeys(one.number for one in CATALOGUE)) == [f"I{n}" for n in range(1, 14)]
