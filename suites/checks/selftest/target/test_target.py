"""What a target offers, and who needs more."""

import pytest
from quorate.target.target import Capability, Unsupported, require


@pytest.mark.parametrize(
    ("offered", "needs", "reason"),
    [
        ((), ["power"], "needs power; this target offers SSH alone"),
        (["links"], ["power", "host"], "needs host and power; this target offers links"),
        (["power", "links"], ["host", "power"], "needs host; this target offers links, power"),
    ],
)
def test_what_is_lacking_is_named_with_what_is_there(target, offered, needs, reason):
    target.capabilities = frozenset(map(Capability, offered))
    with pytest.raises(Unsupported, match=f"^a flood {reason}$"):
        require(target, map(Capability, needs), "a flood")


@pytest.mark.parametrize(
    ("offered", "needs"), [((), ()), (Capability, [Capability.POWER]), (Capability, Capability)]
)
def test_who_needs_only_what_is_offered_is_content(target, offered, needs):
    target.capabilities = frozenset(offered)
    require(target, needs, "a test")
