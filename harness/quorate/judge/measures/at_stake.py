"""What a fault could have destroyed: the writes that each store had acknowledged before it."""

from pydantic import BaseModel, ConfigDict

from quorate.judge.measures.write_loss import acknowledgements
from quorate.record.timeline import Record


class AtStake(BaseModel):
    """The writes to one store before the fault."""

    model_config = ConfigDict(frozen=True, extra="forbid")

    acknowledged: int
    last_age_s: float | None
    """Time from the last acknowledgement to the fault; None if there was none."""


def at_stake(record: Record) -> dict[str, AtStake]:
    """Return what was at stake in each store; nothing for a test without a fault.

    Of several faults, the first one counts that may cost a node its power, or else the first.
    """
    if not record.faults:
        return {}
    fault = next((fault for fault in record.faults if fault.may_be_fenced), record.faults[0])
    return {store: _at_stake_before(record, store, fault.at_s) for store in record.opened.stores}


def _at_stake_before(record: Record, store: str, fault_s: float) -> AtStake:
    """Return how many writes `store` had acknowledged by `fault_s`, and the last one's age."""
    ages_s = [round(fault_s - at_s, 3) for at_s, _ in acknowledgements(record, store, fault_s)]
    return AtStake(acknowledged=len(ages_s), last_age_s=min(ages_s, default=None))
