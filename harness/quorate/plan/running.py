"""The sections of a plan, with the values that the files of a running cluster state."""

from collections.abc import Mapping
from math import ceil

from quorate.plan.partial import Partial
from quorate.plan.settings import Operations, Setting, Timings

Stated = Mapping[str, tuple[Setting, ...]]
"""See `Topology.settings`."""
TIMINGS = "timings.kvm"
"""Where `Stated` has the timings."""
OF_A_LAB = ("resync_scale", "load_threshold_percent", "boot_delay_s")
IN_FILES = ("drbd_ping_timeout_ds", "drbd_timeout_ds", "stonith_timeout_s", "ping_dampen_s")
"""The other timings are Quorate's own."""


def section[P: Partial](planned: P, name: str, stated: Stated, *, built: bool) -> P:
    """Return the section `planned`, called `name`, with the values that the files have `stated`.

    A key with several values gets none.

    If the files were `built` from the section, it still holds where they are silent.
    """
    values = _values_in_section(name, stated)
    single = {key: key_values[0] for key, key_values in values.items() if len(key_values) == 1}
    unknown = (values.keys() if built else type(planned).model_fields.keys()) - single.keys()
    return planned.model_copy(update=single).without(unknown)


def operations_of_lab(planned: Operations, timings: Timings, stated: Stated) -> Stated:
    """Return the longest `stated` timeout or interval of each operation, before scaling.

    That is how a plan states it: `timings` scale it afterwards.
    """
    operations = {}
    for key, values in _values_in_section("operations", stated).items():
        scale = timings.agent_scale if key.endswith("_timeout_s") else timings.monitor_scale
        seconds, planned_s = int(max(values)), getattr(planned, key)
        unscaled_s = planned_s if int(planned_s * scale) == seconds else ceil(seconds / scale)
        operations[f"operations.{key}"] = (unscaled_s,)
    return operations


def timings_of_lab(planned: Timings, stated: Stated) -> Timings:
    """Return the `planned` timings, each replaced by the longest value that is `stated` for it."""
    longest = {key: max(values) for key, values in _values_in_section(TIMINGS, stated).items()}
    return planned.model_copy(update=longest)


def timings_of_existing(usual: Timings, stated: Stated) -> Timings:
    """Return the `usual` timings, unscaled, with those that the cluster's files have `stated`."""
    quorates = usual.without(OF_A_LAB + IN_FILES).model_copy(
        update={"agent_scale": 1.0, "monitor_scale": 1.0}
    )
    return section(quorates, TIMINGS, stated, built=True)


def _values_in_section(name: str, stated: Stated) -> dict[str, tuple[Setting, ...]]:
    """Return the `stated` values of the section `name`, by their keys within that section."""
    in_section = {}
    for dotted_key, values in stated.items():
        section_name, _, key = dotted_key.rpartition(".")
        if section_name == name:
            in_section[key] = values
    return in_section
