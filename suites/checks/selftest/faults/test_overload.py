"""A node that hangs under a load is not awaited, and a lab resets it after the failed test."""

from unittest.mock import Mock

import pytest
from quorate import Stress
from quorate.errors import ClusterError
from quorate.faults.inject import Injector
from quorate.record.events import NodeLoad
from quorate.record.timeline import Timeline
from quorate.target.target import Capability

LOAD = {"boot": "one", "free_mib": 9, "calculation_ms": 1}
LOAD |= dict.fromkeys(("processor_s", "memory_s", "disk_s"), 0)


@pytest.mark.parametrize(
    ("silent_s", "is_lab", "changes"),
    [(30, True, ["stopped", "started"]), (2, True, []), (30, False, [])],
    ids=["it hangs", "it answers", "a real server"],
)
def test_only_a_hanging_node_of_a_lab_is_reset(target, plan, clock, silent_s, is_lab, changes):
    timeline, seen = Timeline(), []
    target.shell.answer("quorate-stress")
    target.power.subscribe(lambda _, change: seen.append(change))
    target.capabilities = frozenset(Capability) - ({*()} if is_lab else {Capability.BASELINE})
    inject = Injector(target, timeline, ready=lambda: None, expiry=Mock())
    with pytest.raises(ClusterError), inject(Stress(plan.nodes["alpha"], "memory")):
        raise ClusterError("web does not answer")
    for node, after_s in (("alpha", 0), ("bravo", silent_s)):
        timeline.note(NodeLoad(node=node, at_s=clock.now_s + after_s, **LOAD))
    inject.close()
    assert [one for one in seen if one != "resumed"] == changes
