"""Records in which `web` is the user's own VM, or the small guest."""

from quorate.judge import limits
from quorate.plan.load import load
from quorate.record.events import DomainChange, Opened
from quorate.record.timeline import Record

from suites.checks.selftest.client_events import sample, write
from suites.checks.selftest.node_events import line, node_samples, quorum
from suites.checks.selftest.records import fault, record

ASKED = " notice: Requesting local execution of stop operation for web on alpha"
FAILED = " error: Result of stop operation for web on alpha: Timed Out"
SHIPPED = limits.load()
BEGIN_S = 10


def own(of, restart_s=120, **opened):
    """Return the record with an image for `web`."""
    topology = (of.opened.topology or load().topology).model_copy(deep=True)
    vm = {"image": "/srv/web.raw", "restart_s": restart_s}
    topology.guests["web"] = topology.guests["web"].model_copy(update=vm)
    first = of.opened.model_copy(update={"topology": topology, **opened})
    return Record(first if isinstance(event, Opened) else event for event in of.events)


def plus(of, *events):
    return Record([*of.events, *events])


def requiring(of, objective, restart_s=None):
    """Return the record with an objective for `web`. With `restart_s`, `web` is an own VM."""
    if restart_s is not None:
        of, objective = own(of, restart_s), objective.of_own_vm(restart_s)
    events = objective.of_outages().events_for("web")
    return plus(of, *(event.model_copy(update={"at_s": of.settled_s}) for event in events))


def pacemaker(at_s, text=ASKED):
    return line(at_s, "alpha", "pacemaker-controld", text)


def libvirt(at_s, node, detail, event="lifecycle"):
    return DomainChange(at_s=at_s, node=node, boot="1", guest="web", event=event, detail=detail)


def clients(out_s, *, writes_out_s=None):
    """Return reads and writes that fail from `BEGIN_S` for that long, and a fault."""
    writes_out_s = out_s if writes_out_s is None else writes_out_s
    moments = range(BEGIN_S + out_s + 5)
    return [
        fault(BEGIN_S, "alpha"),
        *(sample(s, good=not BEGIN_S < s < BEGIN_S + out_s) for s in moments),
        *(write(s, s + 1, good=not BEGIN_S < s < BEGIN_S + writes_out_s) for s in moments),
    ]


def on_alpha(until_s, end_s):
    running = node_samples(0, until_s - 1, "alpha", runs="web", born_s=0)
    return [*running, *node_samples(until_s, end_s, "alpha")]


def moved(stop_s=5, idle_s=20, boot_s=15, *, more=()):
    """Return a move: web stops on alpha, the cluster takes its time, and web boots on bravo."""
    out_s, born_s = stop_s + idle_s + boot_s, BEGIN_S + stop_s + idle_s
    end_s = BEGIN_S + out_s + 5
    return record(
        clients(out_s),
        pacemaker(BEGIN_S),
        on_alpha(BEGIN_S + stop_s, end_s),
        node_samples(0, born_s - 1, "bravo"),
        node_samples(born_s, end_s, "bravo", runs="web", born_s=born_s),
        [*more],
    )


def silent(out_s, *more, writes_out_s=None):
    """Return an outage in which web's process runs throughout."""
    running = node_samples(0, BEGIN_S + out_s + 5, "alpha", runs="web", born_s=0)
    return record(clients(out_s, writes_out_s=writes_out_s), running, [*more])


def without_quorum(ran_s, *more):
    """Return a record in which web runs for that long after alpha has lost its quorum."""
    lost = fault(BEGIN_S, "alpha"), quorum(BEGIN_S, "alpha", lost=True)
    return record([*lost, *more], on_alpha(BEGIN_S + ran_s, BEGIN_S + ran_s + 5))
