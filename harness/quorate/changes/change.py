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
from pathlib import Path
from typing import Annotated, Any

from pydantic import Field, PrivateAttr

from quorate.errors import InputError
from quorate.judge.invariants.catalogue import unknown_numbers
from quorate.paths import FIXTURES
from quorate.plan.load import merge, parse_setting, with_paths
from quorate.plan.mistakes import first_of
from quorate.plan.plan import Plan
from quorate.plan.sources import SOURCES, PackageSource, SourceName, anchored, wrong_sources
from quorate.plan.strict_yaml import StrictModel, checked, content
from quorate.plan.twin import plan_file

BROKEN = FIXTURES / "changes" / "broken"
"""Clusters that are broken on purpose: `make prove` checks that the suites find each of them."""
SCRIPTS = ("nodes", "data_nodes", "arbitrator")
PACKAGES = "packages, as [libvirt-daemon-system, qemu-system-x86/backports, lvm2=2.03.31-2]"
PACKAGE = r"^([a-z0-9][a-z0-9+.-]+(/[a-z-]+|=[0-9][0-9A-Za-z.+:~-]*)?|\?upgradable)$"
Package = Annotated[str, Field(pattern=PACKAGE)]
Share = Annotated[float, Field(gt=0, le=1, description="a factor above 0, at most 1")]
LEAST_WAIT_S = 10


class Change(StrictModel):
    """A difference from the plan, applied to a living cluster."""

    title: str = Field(min_length=1, description="what is different, in a few words")
    """Its name in reports."""
    plan: dict[str, Any] = Field(default={}, description="keys of the plan with other values")
    """Overlay of the plan."""
    upgrade: list[Package] = Field(default=[], description=PACKAGES)
    """Packages to install, node after node. A package may name its version after `=`, or a suite of
    the nodes' release after a slash. `?upgradable` means all packages that have a newer version."""
    sources: dict[SourceName, PackageSource] = Field(default={}, description=SOURCES)
    """Where these packages come from, beside the sources of the plan. Without `upgrade`, all
    packages of the folders are installed."""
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
    test: list[str] = Field(default=[], description="arguments of pytest")
    """The tests that must find this."""
    patience_scale: Share = 1.0
    """Factor of `timings.kvm.patience_s`: a test that must fail need not wait for all of it."""
    rejoin_patience_scale: Share = 1.0
    """The same for `timings.kvm.rejoin_patience_s`."""

    _name: str = PrivateAttr("")
    _twin: Path | None = PrivateAttr(None)

    @property
    def twin(self) -> Path | None:
        """The plan file of another twin if the change is to switch to it; else None."""
        return self._twin

    @property
    def name(self) -> str:
        """The name of the change's file, without the suffix."""
        return self._name

    @property
    def acts(self) -> bool:
        """Whether the change upgrades packages, or runs a script on some nodes."""
        return any(getattr(self, name) for name in ("upgrade", "sources", *SCRIPTS))

    def overlay(self, unchanged: Plan) -> dict[str, Any]:
        """Return the keys of a plan that the change sets, with its shorter waits."""
        scales = {
            "patience_s": self.patience_scale,
            "rejoin_patience_s": self.rejoin_patience_scale,
        }
        waits = {
            key: max(LEAST_WAIT_S, round(getattr(unchanged.timings.kvm, key) * scale))
            for key, scale in scales.items()
            if scale < 1
        }
        return merge({"timings": {"kvm": waits}}, self.plan)


def load_change(name: str) -> Change:
    """Read a shipped change by its name, any other by its path, or one setting of the plan.

    The folder of another twin is a change too.

    Example:
        load_change("corosync.token_ms=1000")

    Raises:
        InputError: the name is unknown (lists the known ones), or the file has mistakes.
    """
    file = Path(name)
    if plan_file(file) != file:
        return _other_twin(plan_file(file))
    if re.match(r"guests\.[^./=]+\.image=", name):
        return _setting(name)
    if "/" not in name and file.suffix not in (".yml", ".yaml"):
        if "=" in name:
            return _setting(name)
        known = {broken.stem: broken for broken in BROKEN.glob("*.yml")}
        if name not in known:
            names = ", ".join(sorted(known))
            raise InputError(
                f"--change {name}: unknown, write one of {names}, a path, or KEY=VALUE"
            )
        file = known[name]
    change = _read(file)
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


def _read(file: Path) -> Change:
    """Return the change in the YAML `file`. Raises InputError for a mistake in it."""
    raw = anchored(content(file, Change), file)
    if isinstance(raw.get("plan"), dict):
        with_paths(raw["plan"], file)
    if "title" not in raw and raw.keys() & (Plan.model_fields.keys() - Change.model_fields.keys()):
        raise InputError(f"{file}: this is a plan; a change has a `title`, and this below `plan`")
    change = checked(raw, Change, source=str(file))
    if wrong := first_of(wrong_sources(change.sources)):
        raise InputError(f"{file}: {wrong}")
    if not change.upgrade and any(source.apt for source in change.sources.values()):
        raise InputError(f"{file}: upgrade: missing; name the packages to take from the source")
    return change


def _other_twin(plan: Path) -> Change:
    """Return the change that switches to the twin with the plan file `plan`."""
    if not content(plan, Plan).get("twin"):
        raise InputError(f"--change {plan.parent}: is no twin; name a change's file")
    change = Change(title=f"the twin in {plan.parent.name}")
    change._name, change._twin = plan.parent.name, plan
    return change


def _setting(text: str) -> Change:
    """Return the change that makes the one setting `text`, which has the form KEY=VALUE."""
    change = Change(title=text, plan=dict(parse_setting(text, "--change")))
    change._name = re.sub("=.*/", "=", text)
    return change


def _syntax_error(script: str) -> str:
    """Return bash's first complaint about a script, or an empty string."""
    command = ("bash", "-n")
    checked = subprocess.run(
        command, input=script, capture_output=True, encoding="utf-8", check=False
    )
    return checked.stderr.partition("\n")[0].removeprefix("bash: ")
