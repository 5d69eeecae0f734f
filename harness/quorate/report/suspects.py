"""What in the configuration explains a failure, by the evidence in the folder of its test."""

import re
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from quorate.errors import InputError
from quorate.judge.scheduling import Element, NoAnswer, Scheduler, obstacles
from quorate.plan.elements import Guest
from quorate.storage.catalogue import CONSTRAINTS

FENCING = (
    "fencing-off fence-device-missing fence-device-stopped fence-device-banned fence-level-broken "
    "fence-devices-swapped fence-delay-too-long fencing-gives-up survivor-has-no-quorum"
)
TWICE = (
    "fencing-off fence-agent-for-tests quorum-ignored drbd-does-not-fence fence-handler-missing "
    "second-primary-allowed two-node-with-third-vote"
)
ORDER = "order-missing order-after-start colocation-missing dependency-optional"
RINGS = "token-short consensus-short one-ring rings-on-one-network"
EXPLAIN = {
    "detection": "monitor-missing role-not-monitored not-managed",
    "fencing": FENCING,
    "late fencing": "fence-delay-too-long fence-level-broken",
    "stop": "failed-stop-not-fenced timeout-short not-managed",
    "promotion": "replica-not-promotable fence-handler-missing handler-outlasts-promotion "
    "lost-peer-noticed-late colocation-missing service-runs-nowhere",
    "start": f"{ORDER} order-loop memory-short",
    "I1": TWICE,
    "I2": TWICE,
    "I3": f"fence-devices-swapped {TWICE}",
    "I4": "quorum-ignored quorum-freezes two-node-with-third-vote",
    "I5": "replication-asynchronous cache-unsafe flushes-off split-brain-discards",
    "I6": f"fence-devices-swapped {RINGS}",
    "I10": f"{ORDER} replica-on-node-without-disk",
    "I11": "ping-not-dampened ping-stops-everything clone-not-interleaved",
    "I12": "guest-fails-back",
    "I13": RINGS,
    "limit.writes": "slow-peer-holds-writes lost-peer-noticed-late",
    "limit.redundant": "resync-slow",
}
"""The rules of `quorate check` that can explain a step or a broken promise, the likeliest first."""
OLDER = {
    rb'validate-with="[^"]*"': b'validate-with="none"',
    rb'crm_feature_set="[^"]*"': b'crm_feature_set="3.0.14"',
    rb'in_ccm="[1-9]\d*"': b'in_ccm="true"',
    rb'crmd="[1-9]\d*"': b'crmd="online"',
}
"""What this machine's scheduler needs instead, if it is older than that of the nodes."""


class Cause(NamedTuple):
    """Why something failed, and what to change."""

    text: str
    fix: str = ""


def forbidding(test: Path, guest: Guest, schedule: Scheduler | None) -> Iterator[Cause]:
    """Yield what keeps the scheduler from starting a guest. By default, this machine's is asked."""
    for file in _cibs(test)[:1]:
        try:
            found = [*map(_obstacle, obstacles(file.read_bytes(), guest, schedule or _schedule))]
        except NoAnswer:
            return
        if found:
            yield Cause(*map(" ".join, zip(*found, strict=True)))


def mistakes(test: Path, topic: str) -> Iterator[Cause]:
    """Yield the findings of `quorate check` that can explain a key of `EXPLAIN`."""
    from quorate.site.check import check, clusters  # only a failure needs them

    names = EXPLAIN.get(topic, "").split()
    kinds = (
        sorted(test.glob(f"*-{kind}-conf.txt"), key=_size)[-1:] for kind in ("drbd", "corosync")
    )
    files = [*_cibs(test)[:1], *(file for kind in kinds for file in kind)]
    if not (names and files):
        return
    try:
        site = clusters([*files, *sorted(test.glob("domain-*.xml"))])[0]
        found = {one.rule.name: one for one in check(site, forecast=False).findings}
    except InputError:
        return
    for one in (found[name] for name in names if name in found):
        details = "; ".join(dict.fromkeys(remark.text for remark in one.remarks))
        text = f"{one.rule.title.rstrip('.')} ({details})."
        yield Cause(text, f"{one.rule.instead} See `quorate rules {one.rule.name}`.")


def _size(file: Path) -> int:
    return file.stat().st_size


def _cibs(test: Path) -> list[Path]:
    """Return the CIBs at the end of the test, first those of nodes with quorum."""
    heads = {file: re.match(rb"<cib [^>]*", file.read_bytes()) for file in test.glob("*-cib.txt")}
    found = ((b'have-quorum="1"' not in head[0], file) for file, head in heads.items() if head)
    return [file for _, file in sorted(found)]


def _schedule(cib: bytes) -> bytes:
    from quorate.site import tools

    for pattern, older in OLDER.items():
        cib = re.sub(pattern, older, cib)
    try:
        return tools.schedule(cib)[1]
    except tools.Failed:
        return b""


def _obstacle(element: Element) -> Cause:
    name = element.get("id", "")
    if element.tag == "nvpair":
        within, owner, *_ = element.iterancestors()
        whose = owner.get("uname") or owner.get("id") or "the cluster"
        setting = f"{element.get('name')}={element.get('value')} of {whose}"
        if within.tag == "utilization":
            fix = "Give the node more capacity, or the guests less."
            return Cause(f"No node has the capacity for the utilization {setting}.", fix)
        return Cause(f"The setting {setting} forbids it.", f"Remove {setting}.")
    pairs = (pair for part in element.iter("*") for pair in part.items())
    words = " ".join(f"{key!s}={value!s}" for key, value in pairs if key != "id")
    fix = f"Change the constraint, or remove it: `crm configure delete {name}`."
    if name.startswith(CONSTRAINTS):
        fix = "This replica may be outdated. Bring its peer back, and let DRBD resynchronize."
    return Cause(f"The constraint {name} forbids it ({words}).", fix)
