"""Changes of a living cluster, read from files: other settings, newer packages, a script for nodes.

Example of a file:

    title: Guests have no stickiness
    plan:
      pacemaker: {resource_stickiness: 0}
    breaks: [I12]
    test: [suites/failover, -m, quick, -k, guest_moves and web]
"""

import re
import subprocess
import warnings
from collections.abc import Iterable, Iterator, Mapping
from fnmatch import fnmatch
from pathlib import Path
from typing import Annotated, Any

from pydantic import Field, PrivateAttr, field_validator

from quorate.errors import InputError, OldName
from quorate.judge.invariants.catalogue import unknown_numbers
from quorate.paths import FIXTURES
from quorate.plan.load import merge, parse_setting
from quorate.plan.plan import Plan
from quorate.plan.strict_yaml import StrictModel, read

BROKEN = FIXTURES / "changes" / "broken"
"""Clusters that are broken on purpose: `make prove` checks that the suites find each of them."""
SCRIPTS = ("nodes", "data_nodes", "arbitrator")
PACKAGES = "packages, as [libvirt-daemon-system, qemu-system-x86/backports]"
Package = Annotated[str, Field(pattern=r"^([a-z0-9][a-z0-9+.-]+(/[a-z-]+)?|\?upgradable)$")]
Share = Annotated[float, Field(gt=0, le=1, description="a factor above 0, at most 1")]
LEAST_WAIT_S = 10


class Change(StrictModel):
    """A difference from the plan, applied to a living cluster."""

    title: str = Field(min_length=1, description="what is different, in a few words")
    """Its name in reports."""
    plan: dict[str, Any] = Field(default={}, description="keys of the plan with other values")
    """Overlay of the plan."""
    upgrade: list[Package] = Field(default=[], description=PACKAGES)
    """Packages to install at their newest version. After a slash, a package may name a suite of the
    nodes' release. `?upgradable` means all packages that have a newer version."""
    nodes: str = Field(default="", description="a script for bash on every node")
    """Runs as root on every node."""
    data_nodes: str = Field(default="", description="a script for bash on both data nodes")
    """Runs as root on the data nodes."""
    arbitrator: str = Field(default="", description="a script for bash on the arbitrator")
    """Runs as root on the arbitrator."""
    breaks: list[str] = Field(default=[], description="invariants, as [I5]")
    """The invariants that a deliberately broken cluster must violate."""
    shows: str = Field(default="", description="rules of findings, as limit.redundant")
    """What a deliberately broken cluster must also show: a finding of one of these rules, which
    `harness/quorate/record/rules/` lists, separated by spaces."""
    of: re.Pattern[str] | None = Field(default=None, description="a regular expression")
    """The subject of that finding, as in `Cluster.known_gap`."""
    because: re.Pattern[str] | None = Field(default=None, description="a regular expression")
    """Deprecated: a regular expression for the sentence of a finding, instead of `shows`."""
    test: list[str] = Field(default=[], description="arguments of pytest")
    """The tests that must find this."""
    patience_scale: Share = 1.0
    """Factor of `timings.*.patience_s`: a test that must fail need not wait for all of it."""
    rejoin_patience_scale: Share = 1.0
    """The same for `timings.*.rejoin_patience_s`."""

    @field_validator("because")
    @classmethod
    def _renamed(cls, because: re.Pattern[str] | None) -> re.Pattern[str] | None:
        warnings.warn("because is now shows and of", OldName, stacklevel=2)
        return because

    _name: str = PrivateAttr("")

    @property
    def name(self) -> str:
        """The name of its file, without the suffix."""
        return self._name

    @property
    def acts(self) -> bool:
        """Whether it upgrades packages, or runs a script on some nodes."""
        return any(getattr(self, name) for name in ("upgrade", *SCRIPTS))

    def overlay(self, unchanged: Plan) -> dict[str, Any]:
        """Return the keys of a plan that the change sets, with its shorter waits."""
        scales = {
            "patience_s": self.patience_scale,
            "rejoin_patience_s": self.rejoin_patience_scale,
        }
        waits = {
            accel.value: {
                key: max(LEAST_WAIT_S, round(getattr(timings, key) * scale))
                for key, scale in scales.items()
                if scale < 1
            }
            for accel, timings in unchanged.timings.items()
        }
        return merge({"timings": waits}, self.plan)


def load_change(name: str) -> Change:
    """Read a shipped change by its name, any other by its path, or one setting of the plan.

    Example:
        load_change("corosync.token_ms=1000")

    Raises:
        InputError: the name is unknown (lists the known ones), or the file has mistakes.
    """
    file = Path(name)
    if "/" not in name and file.suffix not in (".yml", ".yaml"):
        if "=" in name:
            return _setting(name)
        known = {one.stem: one for one in BROKEN.glob("*.yml")}
        if name not in known:
            names = ", ".join(sorted(known))
            raise InputError(
                f"--change {name}: unknown, write one of {names}, a path, or KEY=VALUE"
            )
        file = known[name]
    change = read(file, Change)
    if unknown := unknown_numbers(change.breaks):
        raise InputError(f"{file}: breaks: {unknown}")
    scripts = {name: getattr(change, name) for name in SCRIPTS}
    if not change.plan and not change.acts:
        raise InputError(f"{file}: changes nothing, write plan, upgrade or a script for some nodes")
    for name, script in scripts.items():
        if wrong := _syntax_error(script):
            raise InputError(f"{file}: {name}: no script for bash: {wrong}")
    change._name = file.stem
    return change


def _setting(text: str) -> Change:
    change = Change(title=text, plan=dict(parse_setting(text, "--change")))
    change._name = text
    return change


def _syntax_error(script: str) -> str:
    """Return bash's first complaint about a script, or an empty string."""
    command = ("bash", "-n")
    checked = subprocess.run(
        command, input=script, capture_output=True, encoding="utf-8", check=False
    )
    return checked.stderr.partition("\n")[0].removeprefix("bash: ")


def check_keys(changes: Iterable[Change], living: Iterable[str]) -> None:
    """Check that a living cluster can take all changes.

    `living` are the keys of the plan that it can take without being built again, as `drbd` or
    `guests.*.memory_mib`.

    Raises:
        InputError: names the change, the key, and what to use instead.
    """
    known = sorted(set(living))
    for change, key in ((one, key) for one in changes for key in _keys(one.plan)):
        if not any(fnmatch(f"{key}.", f"{pattern}.*") for pattern in known):
            can = f"it can take {', '.join(known)}; use --profile or --set to build with another"
            raise InputError(
                f"--change {change.name}: plan.{key}: no change of a running cluster, {can} {key}"
            )


def _keys(overlay: Mapping[str, Any]) -> Iterator[str]:
    """Yield the key of each value in an overlay, as `guests.shop.memory_mib`."""
    for key, value in overlay.items():
        if isinstance(value, Mapping) and value:
            yield from (f"{key}.{inner}" for inner in _keys(value))
        else:
            yield key
