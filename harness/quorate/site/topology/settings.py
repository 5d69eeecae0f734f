"""The settings of a site as keys of a plan.

The tables say where the files have each key, and its default there.
"""

from collections.abc import Iterator, Mapping
from math import ceil
from typing import Any, get_args

from quorate.plan.load import load
from quorate.plan.plan import Plan
from quorate.plan.settings import Setting
from quorate.site.drbd import replication
from quorate.site.read.cib import PROMOTED, Resource, Value, Values
from quorate.site.site import Site

Table = dict[str, tuple[str, Setting]]
TOTEM: Table = {
    "corosync.token_ms": ("token", 3000),
    "corosync.token_coefficient_ms": ("token_coefficient", 650),
}
DRBD: Table = {
    "drbd.protocol": ("protocol", "C"),
    "drbd.fencing": ("fencing", "dont-care"),
    "drbd.on_io_error": ("on-io-error", "detach"),
    **{f"drbd.after_sb_{n}pri": (f"after-sb-{n}pri", "disconnect") for n in range(3)},
    "drbd.ping_int_s": ("ping-int", 10),
    "drbd.ko_count": ("ko-count", 7),
    "timings.kvm.drbd_ping_timeout_ds": ("ping-timeout", 5),
    "timings.kvm.drbd_timeout_ds": ("timeout", 60),
}
OPTIONS: Table = {
    "pacemaker.stonith_enabled": ("stonith-enabled", True),
    "pacemaker.no_quorum_policy": ("no-quorum-policy", "stop"),
    "pacemaker.placement_strategy": ("placement-strategy", "default"),
    "timings.kvm.stonith_timeout_s": ("stonith-timeout", 60),
}
DEFAULTS: Table = {
    "pacemaker.resource_stickiness": ("resource-stickiness", 0),
    "pacemaker.migration_threshold": ("migration-threshold", 1_000_000),
    "pacemaker.failure_timeout_s": ("failure-timeout", 0),
}
PING: Table = {
    "ping.attempts": ("attempts", 3),
    "ping.timeout_s": ("timeout", 2),
    "timings.kvm.ping_dampen_s": ("dampen", 5),
}
ACTIONS = {
    "guest": ("start", "stop", "monitor"),
    "drbd": ("start", "stop", "monitor", "promote", "demote", "notify"),
    "ping": ("start", "monitor"),
    "fence": ("monitor",),
}
TIMEOUTS = {f"operations.{of}_{one}_timeout_s": (of, one) for of in ACTIONS for one in ACTIONS[of]}
INTERVALS = {
    **{f"operations.{of}_monitor_s": (of, False) for of in ("guest", "ping", "fence")},
    "operations.drbd_monitor_promoted_s": ("drbd", True),
    "operations.drbd_monitor_unpromoted_s": ("drbd", False),
}


def stated_in(site: Site) -> dict[str, Any]:
    """Return the settings by their dotted keys. Where resources differ, the largest counts."""
    found: dict[str, Any] = {}
    for key, value in (*_options(site), *_operations(site)):
        found[key] = max(found.get(key, value), value)
    return found


def values_in(site: Site) -> dict[str, tuple[Setting, ...]]:
    """Return each value of each setting. A program whose files are missing has none."""
    lacking = {
        *(() if site.corosyncs else TOTEM),
        *(() if replication.links(site) else DRBD),
    }
    found: dict[str, dict[Setting, None]] = {}
    for key, value in (*_options(site), *_operations(site), *_unchangeable(site)):
        if key not in lacking:
            found.setdefault(key, {})[value] = None
    return {key: tuple(values) for key, values in found.items()}


def settings_of(site: Site) -> dict[str, Setting]:
    """Return them within the bounds of a plan."""
    reference = load()
    return {key: _fitted(reference, key, value) for key, value in stated_in(site).items()}


def mixed_in(site: Site, settings: Mapping[str, Setting]) -> list[str]:
    """Return the keys for which some resource has another value than in `settings_of`."""
    stated = (*_options(site), *_operations(site))
    return [*dict.fromkeys(key for key, value in stated if value != settings[key])]


def resources_of(site: Site, kind: str) -> list[Resource]:
    """Return the resources of a kind in `ACTIONS`."""
    fence = [one for one in site.resources if one.is_fence_device]
    ping = site.cib.of_type("ping", "pingd")
    return {"guest": site.guests, "drbd": site.replicas, "ping": ping, "fence": fence}[kind]


def _options(site: Site) -> Iterator[tuple[str, Setting]]:
    for key, (name, default) in TOTEM.items():
        yield key, site.corosync.totem[name].number(int(default))
    place = site.options.place
    drbds = [
        Values(place, [Value(name, link.word(name), place) for name, _ in DRBD.values()])
        for link in replication.links(site)
    ]
    helpers = {*resources_of(site, "ping"), *resources_of(site, "fence")}
    metas = [one.meta for one in site.resources if one not in helpers]
    for table, sets in (
        (DRBD, drbds or [Values(place)]),
        (OPTIONS, [site.options]),
        (DEFAULTS, metas or [Values(place, site.cib.defaults["rsc_defaults"])]),
        (PING, [one.params for one in resources_of(site, "ping")]),
    ):
        for key, (name, default) in table.items():
            yield from ((key, _read(key, values[name], default)) for values in sets)


def _unchangeable(site: Site) -> Iterator[tuple[str, Setting]]:
    """Yield the settings that `--set` cannot change in a twin."""
    if site.corosyncs:
        corosync, totem = site.corosync, site.corosync.totem
        waits = corosync.quorum["wait_for_all"]
        yield "corosync.two_node", corosync.two_node
        yield "corosync.wait_for_all", bool(waits.number(0)) if waits else "default"
        yield "corosync.link_mode", totem["link_mode"].value or "passive"
        cipher, secauth = totem["crypto_cipher"].value, totem["secauth"].value
        yield "corosync.encrypted", cipher != "none" if cipher else secauth == "on"
        if name := totem["cluster_name"].value:
            yield "corosync.cluster_name", name
    concurrent = site.options["concurrent-fencing"]
    yield "pacemaker.concurrent_fencing", concurrent.on if concurrent else "default"
    for link in replication.links(site):
        yield "drbd.verify_alg", link.word("verify-alg")
    for ping in resources_of(site, "ping"):
        yield "ping.failure_timeout_s", ceil(ping.meta["failure-timeout"].seconds())


def _read(key: str, value: Value, default: Setting) -> Setting:
    if not value:
        return default
    if isinstance(default, bool):
        return not value.off
    if isinstance(default, str):
        return value.text.upper() if key == "drbd.protocol" else value.text.lower()
    return ceil(value.seconds()) if key.endswith("_s") else value.number


def _operations(site: Site) -> Iterator[tuple[str, Setting]]:
    for key, (kind, action) in TIMEOUTS.items():
        yield from ((key, ceil(one.timeout_s(action))) for one in resources_of(site, kind))
    for key, (kind, promoted) in INTERVALS.items():
        for op in (op for one in resources_of(site, kind) for op in one.operations):
            is_meant = op["name"].is_("monitor") and op["role"].is_(*PROMOTED) == promoted
            if is_meant and op["interval"].seconds():
                yield key, ceil(op["interval"].seconds())


def _fitted(reference: Plan, key: str, value: Setting) -> Setting:
    """Return the nearest value that a plan takes."""
    section, name = reference.at(key.rpartition(".")[0]), key.rpartition(".")[2]
    field = type(section).model_fields[name]
    if isinstance(value, str):
        choices = {one.lower(): one for one in get_args(field.annotation)}
        return str(choices.get(value.lower(), reference.at(key)))
    for bound in field.metadata:
        value = max(value, getattr(bound, "ge", value))
        value = min(value, getattr(bound, "le", value))
    return value
