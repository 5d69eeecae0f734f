"""A guest that answers now and then before its node is fenced is no worse than a silent one."""

import pytest
from quorate.judge.measures.outage import reads
from quorate.judge.results import results_of
from quorate.record.events import OutageObjective, Read

from suites.checks.selftest.doctored import at, changed, honest, unanswered

[OUTAGE] = reads(honest(), "web")
WHOLE_S = OUTAGE.length.total_seconds()


def is_met(*, answers, limit_s, name="starved_node.hit", silent=(0, 0)):
    def change(event):
        if isinstance(event, Read) and at(answers[0]) < event.at_s < at(answers[1]):
            return event.model_copy(update={"answered_s": event.at_s + 0.01})
        return unanswered("web", *silent)(event)

    limits = {"longest_s": limit_s, "further": 4, "further_s": 2}
    objective = OutageObjective(at_s=at(-1), name=name, guest="web", service="reads", **limits)
    return next(results_of(changed(change), objective)).met


def test_its_answers_before_the_fencing_do_not_count_against_it():
    assert is_met(answers=(4, 7), limit_s=WHOLE_S + 0.1)


@pytest.mark.parametrize(
    "worse",
    [
        {"limit_s": WHOLE_S - 0.1},
        {"answers": (WHOLE_S - 7, WHOLE_S - 4)},
        {"silent": (WHOLE_S + 5, WHOLE_S + 8)},
        {"name": "power_cut.hit"},
    ],
    ids=["late as a whole", "after the fencing", "after the failover", "another fault"],
)
def test_no_other_outage_is_excused(worse):
    assert not is_met(**{"answers": (4, 7), "limit_s": WHOLE_S + 20, **worse})
