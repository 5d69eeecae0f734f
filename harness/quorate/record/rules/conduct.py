"""The rules of I9 to I13: log lines, placement, bystanders, failback and membership."""
# ruff: noqa: ARG001

from quorate.record.finding import Finding
from quorate.record.rules.rule import DELIBERATE, TIMING, By, both, rule, says


@rule("I9.line", TIMING, period="repeated")
def line(f: Finding, *, machines: list[str], text: str, alarm: str | None = None) -> str:
    """Word the finding that `machines` logged the error line `text`."""
    times = f", {f.value:.0f} times" if (f.value or 0) > 1 else ""
    return f"{both(machines)}{times}: {f.subject}: {text}"


line_about_data = rule("I9.line.data", By.CAUSE)(line.write)
split_brain = rule("I9.line.data.split_brain")(line.write)
active_twice = rule("I9.line.data.twice")(line.write)
more_lines = rule("I9.more", TIMING, period="repeated")(says("and {value:.0f} more"))


@rule("I9.retried", By.CAUSE)
def retried(f: Finding, *, node: str) -> str:
    """Word the finding that a promotion on `node` was refused, and succeeded later."""
    refused = f"the promotion of {f.subject} on {node} was refused"
    return f"{refused}, and succeeded {f.length_s:.1f} s later"


@rule("log.new")
def new_line(f: Finding, *, machines: list[str], text: str, key: str = "") -> str:
    """Word the finding that `machines` logged `text`, an error line that nothing knows yet."""
    return line.write(f, machines=machines, text=text)


@rule("log.fallback")
def fallback(f: Finding, *, failed: str, device: str) -> str:
    """Word the finding that `device` fenced a node after the device `failed` had not."""
    return f"{f.subject} fenced by {device} after {failed} had failed"


@rule("I10.secondary", DELIBERATE)
def on_secondary(f: Finding, *, node: str) -> str:
    """Word the finding that a guest ran on `node` while its replica there was not primary."""
    return f"{f.subject} ran on {node} at {f.from_s:.1f} s, its replica there not primary"


@rule("I10.early", DELIBERATE)
def before_promotion(f: Finding, *, node: str) -> str:
    """Word the finding that Pacemaker began to start a guest on `node` before the promotion."""
    start = f"{f.subject} on {node} at {f.from_s:.1f} s"
    return f"Pacemaker began to start {start}, its replica there not primary"


@rule("I10.arbitrator", DELIBERATE)
def on_arbitrator(f: Finding, *, node: str) -> str:
    """Word the finding that a guest ran on `node`, which has no replica."""
    return f"{f.subject} ran on {node} at {f.from_s:.1f} s, which holds no replica"


@rule("I11.stopped", TIMING)
def stopped(f: Finding, *, node: str, gentle: str | None = None) -> str:
    """Word the finding that a guest on `node` stopped though no fault may stop it."""
    return (
        f"{f.subject} had stopped on {node} by {f.from_s:.1f} s, {_why_undisturbed(node, gentle)}"
    )


@rule("I11.rebooted", TIMING)
def rebooted(f: Finding, *, node: str, gentle: str | None = None) -> str:
    """Word the finding that a guest on `node` rebooted though no fault may disturb it."""
    return (
        f"{f.subject} had rebooted on {node} by {f.from_s:.1f} s, {_why_undisturbed(node, gentle)}"
    )


@rule("I11.reported", DELIBERATE)
def reported(f: Finding, *, node: str, event: str, gentle: str | None = None) -> str:
    """Word the finding that libvirt reported `event` for a guest that no fault may disturb."""
    report = f"'{event}' for {f.subject} on {node} at {f.from_s:.1f} s"
    return f"libvirt reported {report}, {_why_undisturbed(node, gentle)}"


@rule("I11.reads", TIMING, period="lasted")
def no_reads(f: Finding, *, node: str, gentle: str | None = None) -> str:
    """Word the finding that a guest that no fault may disturb answered no request for a time."""
    outage = f"{f.subject} answered no request for {f.length_s:.1f} s"
    return f"{outage} on {node}, {_why_undisturbed(node, gentle)}"


@rule("I11.writes", TIMING, period="lasted")
def no_writes(f: Finding, *, node: str, gentle: str | None = None) -> str:
    """Word the finding that a guest that no fault may disturb took no write for a time."""
    outage = f"{f.subject} took no write for {f.length_s:.1f} s"
    return f"{outage} on {node}, {_why_undisturbed(node, gentle)}"


def _why_undisturbed(node: str, gentle: str | None) -> str:
    """Return the clause that says why the guests on `node` had to keep running.

    `gentle` is a fault of the node under which its guests must keep running.
    """
    return f"{gentle} may not disturb it" if gentle else f"no fault hit {node}"


@rule("I12", DELIBERATE | By.FAILOVER)
def failback(f: Finding, *, node: str, from_: str) -> str:
    """Word the finding that a guest went back to `node` by itself, after its failover."""
    return f"{f.subject} ran on {node} again at {f.from_s:.1f} s, it had gone to {from_}"


@rule("I13.left", TIMING)
def left(f: Finding, *, journal: str = "") -> str:
    """Word the finding that a node left the cluster though no fault hit it."""
    return f"{f.subject} left the cluster at {f.from_s:.1f} s, no fault hit it"


lost_quorum = rule("I13.quorum", TIMING)(
    says("{subject} lost quorum at {from_s:.1f} s, though no fault took its majority")
)
lost_token = rule("I13.token", TIMING)(
    says("Corosync on {subject} lost the token at {from_s:.1f} s, no fault hit a member")
)
