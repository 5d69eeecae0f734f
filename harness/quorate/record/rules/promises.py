"""The rules of a test's own promises: its body, its limits, and services that stay out."""
# ruff: noqa: ARG001

from collections.abc import Sequence

from quorate.record.finding import Finding
from quorate.record.rules.rule import TIMING, By, rule, says


def beside(value_s: float, limit_s: float | None) -> str:
    """Format `value_s` with one decimal, or with more if needed to show it exceeds `limit_s`."""
    digits = 1
    while limit_s and round(value_s, digits) <= limit_s < value_s and digits < 6:
        digits += 1
    return f"{value_s:.{digits}f}"


def with_restart(restart_s: float) -> str:
    """Return the words for the part of a limit that an own VM has used to stop and to boot."""
    return f", with {restart_s:.4g} s of restart_s" if restart_s else ""


@rule("expected", TIMING | By.FAULT_UNPROVED, period="lasted")
def expected(f: Finding, *, reason: str) -> str:
    """Word the finding that the test's body failed, which is its `reason`."""
    return reason


@rule("limit.reads", TIMING, period="lasted")
def reads(
    f: Finding,
    *,
    objective: str,
    further: int = 0,
    most_further: int = 0,
    further_s: float = 0.0,
    most_further_s: float = 0.0,
    after_s: Sequence[float] = (),
    restart_s: float = 0.0,
) -> str:
    """Word the outages of a guest's reads, pings or writes beside the limits of `objective`."""
    subject = f"{objective} {f.subject} {_service_word(f)}"
    if f.value is None:
        no_store = _service_word(f) == "writes" and "." not in f.subject
        return f"{subject}: {'no store' if no_store else 'nothing asked'}"
    text = f"longest outage {beside(f.value, f.limit)} s"
    text += f" (limit {f.limit:.4g} s{with_restart(restart_s)})"
    text += f", other outages {further} (limit {most_further})"
    if further:
        text += f", together {beside(further_s, most_further_s)} s (limit {most_further_s:.4g} s)"
        moments = ", ".join(f"{moment:.0f}" for moment in after_s)
        text += f", beginning at {moments} s" if moments else ""
    return f"{subject}: {text}"


echoes = rule("limit.echoes", TIMING, period="lasted")(reads.write)
writes = rule("limit.writes", TIMING, period="lasted")(reads.write)


@rule("limit.lost_writes")
def lost_writes(f: Finding, *, objective: str, stores: dict[str, int] | None = None) -> str:
    """Word the number of a guest's lost writes beside the limit of `objective`."""
    subject = f"{objective} {f.subject} lost writes"
    if f.value is None:
        return f"{subject}: nothing written"
    which = ", ".join(f"{store} {number}" for store, number in (stores or {}).items())
    return f"{subject}: {f.value:.0f} (limit {f.limit:.0f})" + (f" ({which})" if which else "")


@rule("limit.phase", TIMING, period="lasted")
def in_phase(f: Finding, *, objective: str, phase: str) -> str:
    """Word the length of a failover's `phase` beside the limit of `objective`."""
    length = "not seen" if f.value is None else f"{beside(f.value, f.limit)} s"
    return f"{objective} {f.subject} {phase}: {length} (limit {f.limit:.4g} s)"


@rule("limit.redundant", TIMING, period="lasted")
def redundant(f: Finding, *, objective: str, spared_s: float = 0.0) -> str:
    """Word the time until a guest was redundant again beside the limit of `objective`."""
    length = (
        "not seen" if f.value is None else f"{beside(f.value, f.limit)} s (limit {f.limit:.4g} s)"
    )
    if spared_s:
        length += f", of which {spared_s:.0f} s are calculated, because the test sped the resync up"
    return f"{objective} {f.subject} redundant again: {length}"


@rule("unended.reads", TIMING | By.FAULT_LEFT, period="lasted")
def unended_reads(f: Finding, *, resolution_s: float) -> str:
    """Word the finding that an outage of reads, pings or writes was not over at the end."""
    outage = f"an outage of {f.length_s:.2f} s (± {resolution_s:.2f} s)"
    return f"{f.subject} {_service_word(f)}: {outage} that had not ended when the test did"


unended_echoes = rule("unended.echoes", TIMING | By.FAULT_LEFT, period="lasted")(
    unended_reads.write
)
unended_writes = rule("unended.writes", TIMING | By.FAULT_LEFT, period="lasted")(
    unended_reads.write
)
no_write = rule("no_write", TIMING)(
    says("{subject}: no write was acknowledged after the last fault")
)


@rule("unread", TIMING & ~By.CAUSE)
def unread(f: Finding, *, problem: str) -> str:
    """Word the finding that a store cannot be read at the end, because of `problem`."""
    return f"{f.subject}: cannot be read at the end ({problem})"


def _service_word(f: Finding) -> str:
    """Return "reads", "writes" or "pings", from the name of the finding's rule."""
    return f.rule.partition(".")[2].replace("echoes", "pings")
