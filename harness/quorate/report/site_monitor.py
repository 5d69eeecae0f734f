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
    """Return the Nagios line for `health`. After its bar come the counts, as performance data."""
    alerts, down = health.open, _down_by_lost_node(health)
    parts = [_alert_text(alerts[0])] if alerts else [_all_clear_text(health)]
    if alerts and any(alert.is_sequel for alert in alerts):
        losses = [
            f"if {node} loses power now, down: {named(resources, 3)}"
            for node, resources in down.items()
            if resources
        ]
        parts += losses[:2]
    if len(alerts) > 1:
        parts.append(f"{len(alerts) - 1} more, see --verbose")
    if accepted := len(health.alerts) - len(alerts):
        parts.append(f"{accepted} accepted")
    unused = health.checked.unused_risks if health.checked else []
    if len(unused) > 1:
        parts.append(f"{len(unused)} accepted risks cover nothing, see --verbose")
    else:
        parts += unused
    counts = {}
    for status in (Status.WARNING, Status.CRITICAL, Status.UNKNOWN):
        counts[status.name.lower()] = sum(alert.status == status for alert in alerts)
    counts["acknowledged"] = accepted
    data = " ".join(f"{name}={count}" for name, count in counts.items())
    return f"QUORATE {health.status.name} - {_nagios_safe('; '.join(parts))} | {data}"


def details(health: Health) -> Iterator[str]:
    """Yield each alert with its remedy, and what was not tested, as further lines of a plugin."""
    for alert in health.alerts:
        state = "ACCEPTED" if alert.accepted else alert.status.name
        yield _nagios_safe(f"{state} [{alert.rule} {alert.subject}] {alert.text}")
        if more := alert.accepted.justification if alert.accepted else alert.remedy:
            yield f"  {_nagios_safe(more)}"
    if checked := health.checked:
        yield from map(_nagios_safe, checked.unused_risks)
        with suppress(tools.Failed):  # that is an alert already
            for text in not_tested.limits(checked.site):
                yield _nagios_safe(checked.secrets.hide(f"Not tested: {text}"))


def _alert_text(alert: Alert) -> str:
    """Return the text of `alert`, cut to `LONGEST`, with its rule and subject."""
    text = alert.text if len(alert.text) <= LONGEST else f"{alert.text[:LONGEST]}…"
    return f"{text} [{alert.rule} {alert.subject}]"


def _nagios_safe(text: str) -> str:
    """Return `text` in one line and without `|`, which begins the performance data."""
    return one_line(text).replace("|", "/")


def _all_clear_text(health: Health) -> str:
    """Return the text for no open alert. It promises a failover only if the forecast is sure."""
    nodes = health.checked.site.nodes if health.checked else []
    read = [*health.checked.site.running] if health.checked else []
    only = ""
    if read != nodes:
        only = f"; only {' and '.join(read)} {'were' if len(read) > 1 else 'was'} read"
    if (
        len(nodes) < 2
        or health.alerts
        or any(_down_by_lost_node(health).values())
        or _doubtful_nodes(health)
    ):
        return f"no open alert{only}"
    return f"nothing stays down if one of {len(nodes)} nodes is lost{only}"


def _power_cut_forecasts(health: Health) -> list[forecast.Forecast]:
    """Return the forecast for a power cut of each node; nothing if none can be made."""
    with suppress(tools.Failed):  # that is an alert already
        if health.checked and forecast.is_possible(site := health.checked.site):
            return forecast.power_cuts(site)
    return []


def _down_by_lost_node(health: Health) -> dict[str, list[str]]:
    """Return the resources that stay down without each node; nothing without a forecast."""
    down = {}
    for cut in _power_cut_forecasts(health):
        down[cut.nodes[0]] = [fate.resource for fate in cut.fates if fate.what == "down"]
    return down


def _doubtful_nodes(health: Health) -> list[str]:
    """Return the nodes after whose loss a step of the recovery may fail."""
    if not (checked := health.checked):
        return []
    return [
        cut.nodes[0]
        for cut in _power_cut_forecasts(health)
        if not forecast.is_sure(checked.site, cut)
    ]


def metrics(health: Health, cluster: str, now_s: float, duration_s: float) -> str:
    """Return the file for the textfile collector of Prometheus's node exporter."""
    samples: list[Sample] = [
        ("status", {}, health.status.value),
        ("last_run_timestamp_seconds", {}, round(now_s)),
        ("duration_seconds", {}, round(duration_s, 2)),
        *(
            ("node_up", {"host": visit.host or visit.node}, int(visit.answered))
            for visit in health.visits
        ),
        *_failover_samples(health),
        *_alert_samples(health),
    ]
    lines = []
    for name, text in HELP.items():
        lines += [f"# HELP quorate_{name} {text}", f"# TYPE quorate_{name} gauge"]
        for sample_name, labels, value in samples:
            if sample_name == name:
                all_labels = _format_labels({"cluster": cluster, **labels})
                lines.append(f"quorate_{name}{{{all_labels}}} {value}")
    return "\n".join(lines) + "\n"


def _failover_samples(health: Health) -> Iterator[Sample]:
    """Yield `failover_ok` for each node for whose loss the outcome is known.

    While something was not read, or a service is down already, no failover is known to work.
    """
    rules = "node-silent", "service-runs-nowhere"
    is_blind = any(alert.status == Status.UNKNOWN or alert.rule in rules for alert in health.open)
    errors = health.checked.of("error") if health.checked else []
    is_blind |= any(finding.rule.is_unread or finding.rule.about == "refusal" for finding in errors)
    for node, down in _down_by_lost_node(health).items():
        if down or not (is_blind or node in _doubtful_nodes(health)):
            yield "failover_ok", {"node": node}, int(not down)


def _alert_samples(health: Health) -> Iterator[Sample]:
    """Yield `alert` and `alert_info` for each rule and subject with an alert.

    The texts have a series of their own, so that a number in them restarts no alert.
    """
    together: dict[tuple[str, str], list[Alert]] = {}
    for alert in health.alerts:
        together.setdefault((alert.rule, alert.subject), []).append(alert)
    for (rule, subject), alerts in together.items():
        first, which = alerts[0], {"rule": rule, "subject": subject}
        yield "alert", which | {"severity": first.status.name.lower()}, int(not first.accepted)
        text = "; ".join(dict.fromkeys(alert.text for alert in alerts[:3]))
        yield "alert_info", which | {"text": text, "remedy": first.remedy}, 1


def _format_labels(labels: dict[str, str]) -> str:
    """Return `labels` as Prometheus wants them between braces: `a="1",b="2"`."""
    escaped = (one_line(text).replace("\\", "\\\\").replace('"', '\\"') for text in labels.values())
    return ",".join(f'{name}="{text}"' for name, text in zip(labels, escaped, strict=True))
