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
"""The operations of each kind of resource whose timeouts a plan has."""
TIMEOUTS = {
    f"operations.{kind}_{action}_timeout_s": (kind, action)
    for kind, actions in ACTIONS.items()
    for action in actions
}
INTERVALS = {
    **{f"operations.{kind}_monitor_s": (kind, False) for kind in ("guest", "ping", "fence")},
    "operations.drbd_monitor_promoted_s": ("drbd", True),
    "operations.drbd_monitor_unpromoted_s": ("drbd", False),
}
"""For each key: the kind of resource, and whether the monitor is that of the promoted role."""


def stated_in(site: Site) -> dict[str, Any]:
    """Return the settings by their dotted keys. Where resources differ, the largest counts."""
    largest: dict[str, Any] = {}
    for key, value in (*_option_values(site), *_operation_values(site)):
        largest[key] = max(largest.get(key, value), value)
    return largest


def values_in(site: Site) -> dict[str, tuple[Setting, ...]]:
    """Return each value of each setting. A program whose files are missing has none."""
    without_file = {
        *(() if site.corosyncs else TOTEM),
        *(() if replication.links(site) else DRBD),
    }
    distinct: dict[str, dict[Setting, None]] = {}
    for key, value in (
        *_option_values(site),
        *_operation_values(site),
        *_unchangeable_values(site),
    ):
        if key not in without_file:
            distinct.setdefault(key, {})[value] = None
    return {key: tuple(values) for key, values in distinct.items()}


def settings_of(site: Site) -> dict[str, Setting]:
    """Return the settings of `site`, each moved into the bounds that a plan allows."""
    reference = load()
    return {key: _nearest_allowed(reference, key, value) for key, value in stated_in(site).items()}


def mixed_in(site: Site, settings: Mapping[str, Setting]) -> list[str]:
    """Return the keys of `settings` for which some resource of `site` has another value."""
    stated = (*_option_values(site), *_operation_values(site))
    return [*dict.fromkeys(key for key, value in stated if value != settings[key])]


def resources_of(site: Site, kind: str) -> list[Resource]:
    """Return the resources of `kind`, a key of `ACTIONS`: "guest", "drbd", "ping" or "fence"."""
    fence = [resource for resource in site.resources if resource.is_fence_device]
    ping = site.cib.of_type("ping", "pingd")
    return {"guest": site.guests, "drbd": site.replicas, "ping": ping, "fence": fence}[kind]


def _option_values(site: Site) -> Iterator[tuple[str, Setting]]:
    """Yield each key of the tables with its value: once for each resource or link that has it."""
    for key, (name, default) in TOTEM.items():
        yield key, site.corosync.totem[name].number(int(default))
    place = site.options.place
    drbd_links = [
        Values(place, [Value(name, link.word(name), place) for name, _ in DRBD.values()])
        for link in replication.links(site)
    ]
    pings = resources_of(site, "ping")
    helpers = {*pings, *resources_of(site, "fence")}
    meta_attributes = [resource.meta for resource in site.resources if resource not in helpers]
    for table, sources in (
        (DRBD, drbd_links or [Values(place)]),
        (OPTIONS, [site.options]),
        (DEFAULTS, meta_attributes or [Values(place, site.cib.defaults["rsc_defaults"])]),
        (PING, [ping.params for ping in pings]),
    ):
        for key, (name, default) in table.items():
            for values in sources:
                yield key, _as_setting(key, values[name], default)


def _unchangeable_values(site: Site) -> Iterator[tuple[str, Setting]]:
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


def _as_setting(key: str, value: Value, default: Setting) -> Setting:
    """Return `value` in the type of `default`, and in the unit that `key` ends with."""
    if not value:
        return default
    if isinstance(default, bool):
        return not value.off
    if isinstance(default, str):
        return value.text.upper() if key == "drbd.protocol" else value.text.lower()
    return ceil(value.seconds()) if key.endswith("_s") else value.number


def _operation_values(site: Site) -> Iterator[tuple[str, Setting]]:
    """Yield the timeouts and the intervals of monitors, once for each resource."""
    for key, (kind, action) in TIMEOUTS.items():
        for resource in resources_of(site, kind):
            yield key, ceil(resource.timeout_s(action))
    for key, (kind, promoted) in INTERVALS.items():
        for resource in resources_of(site, kind):
            for op in resource.operations:
                is_meant = op["name"].is_("monitor") and op["role"].is_(*PROMOTED) == promoted
                if is_meant and op["interval"].seconds():
                    yield key, ceil(op["interval"].seconds())


def _nearest_allowed(reference: Plan, key: str, value: Setting) -> Setting:
    """Return the nearest value to `value` that a plan takes for `key`."""
    section, name = reference.at(key.rpartition(".")[0]), key.rpartition(".")[2]
    field = type(section).model_fields[name]
    if isinstance(value, str):
        choices = {choice.lower(): choice for choice in get_args(field.annotation)}
        return str(choices.get(value.lower(), reference.at(key)))
    for bound in field.metadata:
        value = max(value, getattr(bound, "ge", value))
        value = min(value, getattr(bound, "le", value))
    return value
