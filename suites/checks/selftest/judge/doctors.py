"""Changes that fit any real record in which alpha lost its power, and bravo took over `web`.

Each takes a record and a moment, and returns a record.
"""

from dataclasses import replace

from quorate.record import events as kinds
from quorate.record.boots import lives_of
from quorate.record.timeline import Record

from suites.checks.selftest.node_events import FENCED, line, node_sample, power

NO_QUORUM = "  [QUORUM] This node is within the non-primary component"
NO_TOKEN = "  [TOTEM ] A processor failed, forming new configuration: token timed out (3000ms)"


def plus(record, *events):
    return Record([*record.events, *events])


def edited(record, kind, update):
    """`update` returns the new fields of an event of that kind, or nothing."""
    return Record(
        e.model_copy(update=new) if isinstance(e, kind) and (new := update(e)) else e
        for e in record.events
    )


def boot(record, node):
    return lives_of(record, node)[0][1].boot


def logs(node, who, text):
    return lambda record, at_s: plus(record, line(at_s, node, who, text, boot=boot(record, node)))


def reports(kind, node="bravo", **fields):
    def change(record, at_s):
        where = {"node": node, "boot": boot(record, node), "guest": "shop"}
        return plus(record, kind(at_s=at_s, **where, **fields))

    return change


def libvirt(detail, node="bravo"):
    return reports(kinds.DomainChange, node, event="lifecycle", detail=detail)


def bystander_is_out(record, at_s):
    def update(read):
        return read.guest == "shop" and at_s <= read.at_s < at_s + 8 and {"answered_s": None}

    return edited(record, kinds.Read, update)


def write_is_lost(record, _):
    return edited(record, kinds.StoreRead, lambda read: {"found": read.found[1:]})


def fence_device_is_stopped(record, _):
    def update(event):
        resources = tuple(
            replace(one, role="Stopped", nodes=()) if one.name == "fence-arbiter" else one
            for one in event.view.resources
        )
        return {"view": replace(event.view, resources=resources)}

    return edited(record, kinds.ClusterView, update)


def machine_is_busy(record, at_s):
    return edited(record, kinds.HostLoad, lambda e: at_s < e.at_s < at_s + 6 and {"strangers": 0.9})


def loses_power(record, at_s):
    return plus(record, power(at_s, "arbiter"), power(at_s + 1, "arbiter", "started"))


def loses_quorum(record, at_s):
    lost = logs("arbiter", "corosync", NO_QUORUM)(record, at_s)
    return logs("arbiter", "corosync", NO_QUORUM.replace("non-", ""))(lost, at_s + 2)


def lives_without_power(record, at_s):
    return plus(record, node_sample(at_s, "alpha", boot=boot(record, "alpha")))


def answers_without_a_process(record, _):
    return edited(record, kinds.Read, lambda e: e.answered_s is None and {"answered_s": e.at_s})


def pacemaker_misses_quorum(record, at_s):
    view = replace(record.of(kinds.ClusterView)[-1].view, quorate=False)
    return plus(record, kinds.ClusterView(at_s=at_s, node="arbiter", view=view))


LOSSES = {
    "power": loses_power,
    "fencing": logs("bravo", "pacemaker-fenced", FENCED.format("arbiter")),
    "member": logs("bravo", "corosync", "  [QUORUM] Members[1]: 2"),
    "quorum": loses_quorum,
    "token": logs("bravo", "corosync", NO_TOKEN),
}
HARMS = {
    "outage": bystander_is_out,
    "lost write": write_is_lost,
    "stopped fence device": fence_device_is_stopped,
    "split brain": logs("bravo", "kernel", "block drbd1: Split-Brain detected"),
    "failed agent": logs("bravo", "ping(ping)", "ERROR: no answer"),
    "I/O error": libvirt("Suspended I/O Error"),
    "paused guest": libvirt("Suspended Paused"),
    "crashed guest": libvirt("Crashed Panicked"),
}
CONTRADICTIONS = {
    "a sample without power": lives_without_power,
    "answers without a process": answers_without_a_process,
    "a stop that no agent saw": libvirt("Stopped Destroyed"),
    "a start that no agent saw": libvirt("Started Booted", "alpha"),
    "no quorum for Pacemaker alone": pacemaker_misses_quorum,
    "a failed disk that no journal has": reports(
        kinds.ReplicaChange, change="change", what="device", states={"disk": "Failed"}
    ),
}
EVIDENCE = (
    *(kinds.Read, kinds.IcmpSample, kinds.Write, kinds.StoreRead, kinds.NodeSample),
    *(kinds.ReplicaChange, kinds.DomainChange, kinds.JournalLine, kinds.JournalRead),
    *(kinds.ClockReading, kinds.PowerChange, kinds.PowerState, kinds.HostLoad, kinds.ConsoleLine),
    *(kinds.NodeSurvey, kinds.ClusterView, kinds.FaultInjecting, kinds.FaultStep),
)
"""What each test needs."""
