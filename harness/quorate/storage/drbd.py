"""DRBD: what its states and events mean, and its log lines."""

import re
from collections.abc import Mapping, Sequence

from quorate.plan.elements import Volume
from quorate.record.boots import Life
from quorate.record.events import JournalLine, ReplicaChange
from quorate.record.expected_lines import ERROR_WORDS, Alarm, Expected, Period
from quorate.record.status import Replica
from quorate.record.timeline import Record
from quorate.storage import drbd_defaults as defaults
from quorate.storage.drbd_state import (
    GOOD,
    ONLY_PEER,
    bad_states,
    disk_of,
    read_resources,
)
from quorate.storage.kind import CONNECTED, HOLDING, OWN, PEER, Storage
from quorate.survival.drbd_events import EVENT, facts_of

NAME = "drbd"
"""As the node agent and the survey mark its lines."""
CONSTRAINT = "drbd-fence-by-handler-"
"""Prefix of the ids of constraints that its fence handler creates."""
SURVEY = f"""[ ! -e /proc/drbd ] || while read -r -t 10 line; do echo "{NAME} $line"
done < <(exec drbdsetup events2 --now all 2> /dev/null < /dev/null)"""
"""Without /proc/drbd, drbdsetup would load the module. It may wait for a command that hangs."""
ALONE = (
    *("StandAlone", "Disconnecting", "Unconnected", "Timeout", "BrokenPipe", "NetworkFailure"),
    *("ProtocolError", "TearDown", "WFConnection", "WFReportParams", "Connecting", "Off"),
)
"""Connection states in which it exchanges no data with the peer."""
IDS = ("peer-node-id", "conn-name", "volume", "minor")
"""Keys of an event that are no states."""
ROLES = {"resource": OWN, "connection": PEER}
DISKS = {"device": (OWN, "disk"), "peer-device": (PEER, "peer-disk")}
"""By the part that an event is about: whose state it reports, and for a disk under which key."""


def is_healthy(replica: Replica) -> bool:
    """Return whether `replica` is connected, all disks are up to date, and it can write."""
    in_step = replica.connection == "Connected" and {replica.disk, replica.peer_disk} <= {*GOOD}
    return in_step and not replica.held


def is_alone(replica: Replica) -> bool:
    """Return whether `replica` is up, and exchanges no data with its peer."""
    return replica.connection in ALONE


def is_at_rest(replica: Replica) -> bool:
    """Return whether `replica` takes part in no resync."""
    states = {replica.connection, *(peer.connection for peer in replica.peers)}
    return states <= {"Connected", "Unconfigured", *ALONE}


def knows_peer_is_old(replica: Replica) -> bool:
    """Return whether `replica` may go on alone, because its peer is marked as outdated."""
    return replica.peer_disk == "Outdated"


def read_replicas(text: str, volumes: Mapping[str, Volume]) -> dict[str, Replica]:
    """Return the replica of each of `volumes` that the survey's `text` shows as up."""
    replicas = read_resources(text)
    return {
        name: replicas[volume.name] for name, volume in volumes.items() if volume.name in replicas
    }


def read_change(text: str, life: Life, at_s: float) -> ReplicaChange | None:
    """Parse a line of `drbdsetup events2`. Return None if it was cut short."""
    event = EVENT.fullmatch(text)
    if event is None:
        return None
    words = facts_of(event)
    peer = words.get("conn-name", ONLY_PEER)
    return ReplicaChange(
        at_s=at_s,
        **life._asdict(),
        guest=event["name"],
        peer="" if peer == ONLY_PEER else peer,
        volume=words.get("volume", "").lstrip("0"),
        change=event["change"],
        what=event["what"],
        states={name: state for name, state in words.items() if name not in IDS},
    )


def alarm_of(change: ReplicaChange) -> Alarm | None:
    """Return the alarm that the kernel logs with the event `change`, if there is one."""
    helper = change.states.get("helper")
    if change.states.get("disk") == "Failed" or helper == "local-io-error":
        return Alarm.IO_ERROR
    return Alarm.SPLIT_BRAIN if helper == "split-brain" else None


def was_found(change: ReplicaChange) -> bool:
    """Return whether `change` is only the state that an agent found at its start."""
    return change.change == "exists"


def writers(change: ReplicaChange) -> dict[str, bool]:
    """Return `{side: is primary}` for the replica whose role `change` reports; else {}."""
    if change.what not in ROLES or "role" not in change.states:
        return {}
    return {_side_key(ROLES[change.what], change): change.states["role"] == "Primary"}


def guards(change: ReplicaChange) -> dict[str, bool]:
    """Return `{HOLDING: ...}` if `change` reports on held writes, `{CONNECTED: ...}` or {}.

    The value says whether the replica holds its writes, or is connected.
    """
    if "suspended" in change.states:
        return {HOLDING: change.states["suspended"] != "no"}
    if "connection" in change.states:
        return {CONNECTED: change.states["connection"] == "Connected"}
    return {}


def disks(change: ReplicaChange) -> dict[str, bool | None]:
    """Return `{side: is up to date}` for the disk that `change` reports; None for a removed one."""
    if change.what not in DISKS:
        return {}
    side, key = DISKS[change.what]
    if change.change == "destroy":
        return {_side_key(side, change): None}
    return {_side_key(side, change): disk_of(change.states) in GOOD} if key in change.states else {}


def harm_by_events(changes: Sequence[ReplicaChange]) -> str:
    """Return the bad states in which `changes` leave a replica that was healthy."""
    parts: dict[tuple[str, str, str], dict[str, str]] = {}
    for change in changes:
        if change.what not in (*ROLES, *DISKS):
            continue
        key = change.what, change.peer, change.volume
        if change.change == "destroy":
            parts[key] = {change.what: "gone"}
        elif change.change == "change":
            parts[key] = parts.get(key, {}) | change.states
        else:
            parts[key] = dict(change.states)
    return " ".join(dict.fromkeys(bad for facts in parts.values() for bad in bad_states(facts)))


def harm_by_lines(volume: Volume, lines: Sequence[JournalLine]) -> str:
    """Return the last connection state of `volume` in the kernel's `lines`, if it is lost."""
    pattern = (
        rf"(?:drbd {re.escape(volume.name)}[/ :]|block drbd{volume.minor}:).*conn\( \w+ -> (\w+)"
    )
    kernel_texts = (line.text for line in lines if line.who == "kernel")
    states = [match[1] for text in kernel_texts if (match := re.match(pattern, text))]
    return f"connection:{states[-1]}" if states and states[-1] in ALONE else ""


def _side_key(side: str, change: ReplicaChange) -> str:
    """Return `side`, "own" or "peer", with the peer's name and the volume of `change`."""
    return " ".join(filter(None, (side, change.peer, change.volume)))


SPLIT = re.compile(r"(?:drbd (?P<guest>[^/ :]+)\S* )?.*Split-Brain detected but unresolved")
"""The kernel of Debian 12 names the device (`block drbd1`), that of Debian 13 the resource too."""
_KERNEL = r"^(?:block )?drbd.*"
_HANDLER = r"crm-(un)?fence-peer(\.9)?\.sh"
_REFUSED = defaults.NOT_OUTDATED
EARLY_PROMOTION = defaults.refusal(_REFUSED)
"""The agent's lines if it promotes a replica before DRBD misses the peer. It then tries again."""
_AFTER_FAILED_DISK = (
    r"(Neg(RS)?DReply|meta data update failed|md_sync_page_io.* failed|Disk broke down"
    r"|Can not write resync data)"
)
ALARMS = (
    (Alarm.SPLIT_BRAIN, "kernel", rf"{_KERNEL}(Split-Brain detected|Unrelated data, aborting)"),
    (Alarm.OUT_OF_SYNC, "kernel", rf"{_KERNEL}Online verify found \d+ 4k block"),
    (Alarm.OUT_OF_SYNC, "kernel", rf"{_KERNEL}Digest (integrity check FAILED|mismatch)"),
    (Alarm.IO_ERROR, "kernel", rf"{_KERNEL}(IO (?i:error|failed)|(disk|pdsk)\( \w+ -> Failed )"),
    (Alarm.IO_ERROR, "kernel", rf"{_KERNEL}{_AFTER_FAILED_DISK}"),
    (Alarm.OUT_OF_SYNC, "kernel", rf"{_KERNEL}(Concurrent (\w+ )?writes? detected|Out of sync: )"),
    (Alarm.OUT_OF_SYNC, "kernel", rf"{_KERNEL}(BAD! |Can only (attach|connect) to data with)"),
    (Alarm.SPLIT_BRAIN, "kernel", rf"{_KERNEL}(I shall become Sync\w+, but|but both are primary)"),
    (Alarm.KERNEL_BUG, "kernel", rf"{_KERNEL}(ASSERT|(?i:logic) BUG)"),
    (Alarm.FAILED_AGENT, "kernel", rf"{_KERNEL}State change failed: {_REFUSED}"),
    (Alarm.FAILED_HANDLER, "kernel", rf"{_KERNEL}fence-peer helper broken"),
    # Its fence scripts call nothing worse than a warning, and log all with priority info.
    (
        Alarm.FAILED_HANDLER,
        _HANDLER,
        r"^WARNING\b.*(DATA INTEGRITY|: did not place the constraint)",
    ),
)
"""Its lines that fail a test: an alarm, a program and a text."""
ERRORS = (
    ("kernel", rf"^(block )?drbd(?!.*disk\( Failed -> ).*{ERROR_WORDS}"),  # the rest adds nothing
    ("kernel", rf"{_KERNEL}-> StandAlone \)"),
)
"""Pairs of a program and a text: errors that it logs with a lower severity."""
AMBIGUOUS = re.compile(
    r"^(block )?drbd.*(-> StandAlone \)|disk\( \w+ -> Failed \)|tate change failed.*not outdated)"
)
"""It logs these lines after an error and also when a resource is taken down. The lines that follow
show which of both it was."""

_DEVICE = r"(?:block drbd\d+|drbd \S+(?: drbd\d+)?(?: [\w.-]+)?)"
"""Linux 6.1 names only a device, Linux 6.12 its resource and volume as well. DRBD 9 adds a peer."""
_GONE = (
    r"((PingAck did not arrive in time|meta connection shut down by peer)\."
    r"|(sock_recvmsg|\w+_sendmsg) returned -\d+)$"
)
_DROPS = "logs this when it drops a peer that no longer answers or has lost its kernel"
_LEAVING = (
    "DRBD 8.4 with fencing refuses when a secondary that is taken down leaves its primary, and "
    "lets it leave as outdated"
)
_IN_FAULT = (Period.IN_FAULT,)
EXPECTED = (
    Expected(
        rf"^kernel: {_DEVICE}: .*{_AFTER_FAILED_DISK}",
        "DRBD adds this to its report of a failed disk, which is judged by itself",
        beside=r"^kernel: .*(Local IO failed|pdsk\( \w+ -> Failed )",
    ),
    Expected(
        r"^kernel: drbd \S+: error receiving \w+, e: -5 l: \d+!$",
        "DRBD 8.4 drops an unacknowledged write that was being received when the peer was lost",
        _IN_FAULT,
    ),
    Expected(rf"^kernel: drbd \S+: {_GONE}", f"DRBD 8.4 {_DROPS}", _IN_FAULT),
    Expected(rf"^kernel: drbd \S+ [\w.-]+: {_GONE}", f"DRBD 9 {_DROPS}", _IN_FAULT),
    Expected(
        r"^kernel: drbd \S+: Error receiving initial packet$",
        "DRBD 8.4 drops a connection on which a peer that hung sent nothing, and makes another one",
        _IN_FAULT,
        beside=r"^kernel: drbd \S+: Handshake successful",
    ),
    Expected(
        rf"^kernel: {_DEVICE}: "
        r"(\[\S+\] sock_sendmsg time expired, ko = \d+|drbd_send_ping has failed)$",
        "DRBD 8.4 logs this when a slow or lost peer takes nothing from its send buffer",
        _IN_FAULT,
    ),
    Expected(
        r"^crm-fence-peer\.sh: WARNING peer is \S+, my disk is (?!UpToDate)[^:]*: did not place",
        "a replica that may be old places no constraint, and DRBD does not promote it",
        (Period.IN_FAULT, Period.AT_BOOT),
    ),
    Expected(
        rf"^kernel: {_DEVICE}: fence-peer helper broken, returned 1$",
        "the handler exits with 1 if the replicas have connected again, and need no fencing",
        _IN_FAULT,
        beside=r"^crm-fence-peer\.sh: WARNING All peer disks are UpToDate",
    ),
    Expected(
        r"^kernel: WARNING: \S+ \d+ PID: \d+ at kernel/rcu/tree_plugin\.h:\d+ "
        r"rcu_note_context_switch\+.* drbd_uuid_new_current\+\S+ \[drbd\] +w_after_conn_state_ch\+",
        "once the peer is fenced, DRBD 8.4 in Linux 6.1 creates a new current UUID on the survivor "
        "and waits for a metadata write while it holds an RCU read lock",
        _IN_FAULT,
    ),
    Expected(
        r"^kernel: drbd (\S+): .*Disconnecting -> StandAlone \).* drbd \1: Terminating drbd_w_",
        "DRBD 8.4 logs this when a resource is taken down; one that only lost its peer keeps its "
        "worker thread",
    ),
    Expected(
        rf"^kernel: {_DEVICE}: disk\( \w+ -> Failed \) .*{_DEVICE}: "
        r"disk\( Failed -> Diskless \).* Terminating drbd_w_",
        "DRBD 8.4 detaches the disk of a resource that is taken down",
    ),
    Expected(
        rf"^kernel: {_DEVICE}: State change failed: {_REFUSED} .*wanted(_conn:| = {{ cs:)TearDown",
        _LEAVING,
        _IN_FAULT,
    ),
    Expected(
        rf"^kernel: {_DEVICE}: +(state = {{ cs:Connected ro:Primary/Secondary |mask = 0x\w+ val = "
        r"|wanted = { cs:TearDown |old_conn:\w+ wanted_conn:TearDown$)",
        _LEAVING,
        _IN_FAULT,
    ),
    Expected(
        rf"^kernel: drbd \S+: Requested state change failed by peer: {_REFUSED} \(-7\) .* "
        r"conn\( Connected -> Disconnecting \) disk\( UpToDate -> Outdated \)",
        _LEAVING,
        _IN_FAULT,
    ),
    Expected(
        r"^kernel: drbd: module verification failed: signature and/or required key missing - taint",
        "the lab's kernel lacks the key of a DRBD 9 module, and loads the module nevertheless",
        (Period.AT_BOOT,),
    ),
)
"""Errors that it logs though all is well."""


def split_brains(record: Record) -> set[str]:
    """Return the guests whose replicas refuse to connect; "" is one that the kernel did not name.

    Each replica has data that the other one lacks.
    """
    lines = (line.text for line in record.of(JournalLine) if line.who == "kernel")
    likely = (text for text in lines if "Split-Brain" in text)  # the pattern is slow to fail
    return {match["guest"] or "" for text in likely if (match := SPLIT.search(text))}


STORAGE = Storage(
    NAME,
    promotes=True,
    replicates=True,
    device_of=lambda volume: f"/dev/drbd{volume.minor}",
    survey=SURVEY,
    read_survey=read_replicas,
    is_healthy=is_healthy,
    is_at_rest=is_at_rest,
    read_change=read_change,
    writers=writers,
    disks=disks,
    guards=guards,
    was_found=was_found,
    begins_resync=lambda change: change.states.get("replication", "").startswith("Sync"),
    alarm_of=alarm_of,
    harm_by_events=harm_by_events,
    harm_by_lines=harm_by_lines,
    alarms=ALARMS,
    errors=ERRORS,
    expected=EXPECTED,
    ambiguous=(AMBIGUOUS,),
    constraints=(CONSTRAINT,),
    split_brains=split_brains,
    retries=defaults.retries,
    slow_floors_kib=defaults.SLOW_FLOORS_KIB,
    last_resync=defaults.last_resync,
    unsynced_absence=defaults.unsynced_absence,
)
