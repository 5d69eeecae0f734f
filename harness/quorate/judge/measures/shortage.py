"""What the clients of the user's own VM saw while a program in it used up a resource."""

from quorate.judge.measures.outage import read_samples
from quorate.record.events import Write
from quorate.record.timeline import Record


def shortages(record: Record) -> dict[str, str]:
    """Return by VM whether it answered meanwhile, and whether it came back by itself."""
    found: dict[str, list[str]] = {}
    for fault in (one for one in record.faults if one.form.get("kind") == "guest_stress"):
        vm = record.topology.guests.get(str(fault.form.get("guest")))
        if not (vm and vm.image):
            continue
        end_s = record.lifted_s(fault) or record.observed_until_s
        writes = (one for one in record.of(Write) if one.store.startswith(f"{vm}."))
        kinds = {
            "reads": [(one.sent_s, bool(one.answered_s)) for one in read_samples(record, vm.name)],
            "writes": [(one.at_s, bool(one.acknowledged_s)) for one in writes],
        }
        counts, is_back = [], True
        for kind, asked in (pair for pair in kinds.items() if pair[1]):
            meanwhile = [answered for at_s, answered in asked if fault.at_s <= at_s < end_s]
            counts.append(f"{sum(meanwhile)} of {len(meanwhile)} {kind}")
            is_back &= any(answered for at_s, answered in asked if at_s >= end_s)
        then = "it served by itself" if is_back else "it did not come back by itself"
        after = f"; afterwards {then}" if record.lifted_s(fault) else ""
        text = f"with {fault.fault}, it answered {' and '.join(counts)}{after}"
        found.setdefault(vm.name, []).append(text)
    return {name: "; ".join(texts) for name, texts in found.items()}
