"""The result of `quorate monitor`: a line for Nagios, and metrics for Prometheus."""

from collections.abc import Iterator
from contextlib import suppress

from quorate.errors import one_line
from quorate.site import tools
from quorate.site.forecast import forecast
from quorate.site.monitor import not_tested
from quorate.site.monitor.monitor import Alert, Health, Status
from quorate.text import named

LONGEST = 300
"""Characters of one alert in the line. NRPE 2 passes on 1,023 in all."""
HELP = {
    "status": "0 OK, 1 WARNING, 2 CRITICAL, 3 UNKNOWN, as the plugin exits.",
    "last_run_timestamp_seconds": "When the cluster was read.",
    "duration_seconds": "How long that took.",
    "node_up": "Whether a host has answered.",
    "failover_ok": "Whether all services run again if this node loses power now.",
    "alert": "1 for each open alert, and 0 for an accepted one.",
    "alert_info": "What an alert means, and its remedy.",
}
Sample = tuple[str, dict[str, str], float]


def line(health: Health) -> str:
    """Return the line of a plugin. What follows its bar are the counts, as performance data."""
    alerts, down = health.open, _down(health)
    parts = [_alert_text(alerts[0])] if alerts else [_all_clear(health)]
    if alerts and any(alert.is_sequel for alert in alerts):
        losses = (
            f"if {n} loses power now, down: {named(own, 3)}" for n, own in down.items() if own
        )
        parts += [*losses][:2]
    if alerts[1:]:
        parts.append(f"{len(alerts) - 1} more, see --verbose")
    if accepted := len(health.alerts) - len(alerts):
        parts.append(f"{accepted} accepted")
    unused = health.checked.unused_risks if health.checked else []
    if len(unused) > 1:
        parts.append(f"{len(unused)} accepted risks cover nothing, see --verbose")
    else:
        parts += unused
    counts = {one.name.lower(): sum(a.status == one for a in alerts) for one in Status if one}
    data = " ".join(f"{name}={n}" for name, n in (counts | {"acknowledged": accepted}).items())
    return f"QUORATE {health.status.name} - {_plain('; '.join(parts))} | {data}"


def details(health: Health) -> Iterator[str]:
    """Yield each alert with its remedy, and what was not tested, as further lines of a plugin."""
    for alert in health.alerts:
        state = "ACCEPTED" if alert.accepted else alert.status.name
        yield _plain(f"{state} [{alert.rule} {alert.subject}] {alert.text}")
        if more := alert.accepted.justification if alert.accepted else alert.remedy:
            yield f"  {_plain(more)}"
    if checked := health.checked:
        yield from map(_plain, checked.unused_risks)
        with suppress(tools.Failed):  # that is an alert already
            for text in not_tested.limits(checked.site):
                yield _plain(checked.secrets.hide(f"Not tested: {text}"))


def _alert_text(alert: Alert) -> str:
    text = alert.text if len(alert.text) <= LONGEST else f"{alert.text[:LONGEST]}…"
    return f"{text} [{alert.rule} {alert.subject}]"


def _plain(text: str) -> str:
    return one_line(text).replace("|", "/")


def _all_clear(health: Health) -> str:
    nodes = health.checked.site.nodes if health.checked else []
    read = [*health.checked.site.running] if health.checked else []
    only = f"; only {' and '.join(read)} {'were' if read[1:] else 'was'} read" * (read != nodes)
    if len(nodes) < 2 or health.alerts or any(_down(health).values()) or _doubtful(health):
        return f"no open alert{only}"
    return f"nothing stays down if one of {len(nodes)} nodes is lost{only}"


def _cuts(health: Health) -> list[forecast.Forecast]:
    with suppress(tools.Failed):  # that is an alert already
        if health.checked and forecast.is_possible(site := health.checked.site):
            return forecast.power_cuts(site)
    return []


def _down(health: Health) -> dict[str, list[str]]:
    """Return the resources that stay down without each node; nothing without a forecast."""
    return {c.nodes[0]: [f.resource for f in c.fates if f.what == "down"] for c in _cuts(health)}


def _doubtful(health: Health) -> list[str]:
    """Return the nodes after whose loss a step of the recovery may fail."""
    if not (checked := health.checked):
        return []
    return [cut.nodes[0] for cut in _cuts(health) if not forecast.is_sure(checked.site, cut)]


def metrics(health: Health, cluster: str, now_s: float, duration_s: float) -> str:
    """Return the file for the textfile collector of Prometheus's node exporter."""
    samples: list[Sample] = [
        ("status", {}, health.status.value),
        ("last_run_timestamp_seconds", {}, round(now_s)),
        ("duration_seconds", {}, round(duration_s, 2)),
        *(("node_up", {"host": one.host or one.node}, int(one.answered)) for one in health.visits),
        *_of_losses(health),
        *_of_alerts(health),
    ]
    lines = []
    for name, text in HELP.items():
        lines += [f"# HELP quorate_{name} {text}", f"# TYPE quorate_{name} gauge"]
        for labels, value in (sample[1:] for sample in samples if sample[0] == name):
            lines.append(f"quorate_{name}{{{_labels({'cluster': cluster, **labels})}}} {value}")
    return "\n".join(lines) + "\n"


def _of_losses(health: Health) -> Iterator[Sample]:
    """While something was not read, or a service is down already, no failover is known to work."""
    rules = "node-silent", "service-runs-nowhere"
    is_blind = any(one.status == Status.UNKNOWN or one.rule in rules for one in health.open)
    errors = health.checked.of("error") if health.checked else []
    is_blind |= any(one.rule.is_unread or one.rule.about == "refusal" for one in errors)
    for node, down in _down(health).items():
        if down or not (is_blind or node in _doubtful(health)):
            yield "failover_ok", {"node": node}, int(not down)


def _of_alerts(health: Health) -> Iterator[Sample]:
    """The texts have a series of their own, so that a number in them restarts no alert."""
    together: dict[tuple[str, str], list[Alert]] = {}
    for alert in health.alerts:
        together.setdefault((alert.rule, alert.subject), []).append(alert)
    for (rule, subject), alerts in together.items():
        first, which = alerts[0], {"rule": rule, "subject": subject}
        yield "alert", which | {"severity": first.status.name.lower()}, int(not first.accepted)
        text = "; ".join(dict.fromkeys(alert.text for alert in alerts[:3]))
        yield "alert_info", which | {"text": text, "remedy": first.remedy}, 1


def _labels(labels: dict[str, str]) -> str:
    escaped = (one_line(text).replace("\\", "\\\\").replace('"', '\\"') for text in labels.values())
    return ",".join(f'{name}="{text}"' for name, text in zip(labels, escaped, strict=True))
