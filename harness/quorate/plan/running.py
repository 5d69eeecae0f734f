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
    """Return a section as the files have it. One key with several values has none.

    If the files were `built` from the section, it still holds where they are silent.
    """
    values = _below(name, stated)
    single = {key: found[0] for key, found in values.items() if len(found) == 1}
    unknown = (values.keys() if built else type(planned).model_fields.keys()) - single.keys()
    return planned.model_copy(update=single).without(unknown)


def operations_of_lab(planned: Operations, timings: Timings, stated: Stated) -> Stated:
    """Return the longest of each operation, as a plan states it: before `timings` scale it."""
    found = {}
    for key, values in _below("operations", stated).items():
        scale = timings.agent_scale if key.endswith("_timeout_s") else timings.monitor_scale
        seconds, planned_s = int(max(values)), getattr(planned, key)
        unscaled_s = planned_s if int(planned_s * scale) == seconds else ceil(seconds / scale)
        found[f"operations.{key}"] = (unscaled_s,)
    return found


def timings_of_lab(planned: Timings, stated: Stated) -> Timings:
    """Return the timings with the longest of each that the files state."""
    longest = {key: max(values) for key, values in _below(TIMINGS, stated).items()}
    return planned.model_copy(update=longest)


def timings_of_existing(usual: Timings, stated: Stated) -> Timings:
    """Return Quorate's own timings, with those of the files. Nothing there is scaled."""
    own = usual.without(OF_A_LAB + IN_FILES).model_copy(
        update={"agent_scale": 1.0, "monitor_scale": 1.0}
    )
    return section(own, TIMINGS, stated, built=True)


def _below(name: str, stated: Stated) -> dict[str, tuple[Setting, ...]]:
    keys = ((*key.rpartition(".")[::2], values) for key, values in stated.items())
    return {key: values for head, key, values in keys if head == name}
