"""What the clients of the user's own VM saw while a program in it used up a resource."""

from quorate.judge.measures.outage import read_samples
from quorate.record.events import FaultInjecting, Write
from quorate.record.timeline import Record


def shortages(record: Record) -> dict[str, str]:
    """Return by VM whether it answered meanwhile, and whether it came back by itself."""
    remarks: dict[str, list[str]] = {}
    for fault in record.faults:
        vm = record.topology.guests.get(str(fault.form.get("guest")))
        if fault.form.get("kind") == "guest_stress" and vm and vm.image:
            remarks.setdefault(vm.name, []).append(_describe_shortage(record, fault, vm.name))
    return {name: "; ".join(texts) for name, texts in remarks.items()}


def _describe_shortage(record: Record, fault: FaultInjecting, vm: str) -> str:
    """Return how many requests `vm` answered under `fault`, and whether it answered afterwards."""
    end_s = record.lifted_s(fault) or record.observed_until_s
    writes = (write for write in record.of(Write) if write.store.startswith(f"{vm}."))
    requests = {
        "reads": [(read.sent_s, bool(read.answered_s)) for read in read_samples(record, vm)],
        "writes": [(write.at_s, bool(write.acknowledged_s)) for write in writes],
    }
    counts, is_back = [], True
    for kind, asked in requests.items():
        if asked:
            meanwhile = [answered for at_s, answered in asked if fault.at_s <= at_s < end_s]
            counts.append(f"{sum(meanwhile)} of {len(meanwhile)} {kind}")
            is_back &= any(answered for at_s, answered in asked if at_s >= end_s)
    text = f"with {fault.fault}, it answered {' and '.join(counts)}"
    if not record.lifted_s(fault):
        return text
    afterwards = "it served by itself" if is_back else "it did not come back by itself"
    return f"{text}; afterwards {afterwards}"
