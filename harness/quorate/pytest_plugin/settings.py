"""The values of the plugin's options, from the command line or the environment, and its plan."""

import os
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

import pytest

from quorate.build.sides import Sides, sides_of
from quorate.changes.change import load_change
from quorate.errors import InputError
from quorate.judge.invariants.catalogue import unknown_numbers
from quorate.judge.limits import check as check_objectives
from quorate.lab.state import State
from quorate.paths import FIXTURES, IN_CHECKOUT, given_path, labs_of, project_at
from quorate.plan.load import Overlay, load
from quorate.plan.plan import Plan
from quorate.plan.strict_yaml import content
from quorate.plan.twin import OBJECTIVES, plan_file
from quorate.pytest_plugin.options import ACCELERATIONS, DEFAULTS, VARIABLES, destination
from quorate.pytest_plugin.request import request_of
from quorate.pytest_plugin.shards import Shard
from quorate.pytest_plugin.use import home
from quorate.pytest_plugin.workers import lab_of
from quorate.risks.file import COPY, NAME, read_risks, risk_files
from quorate.risks.risk import Risk
from quorate.target.inventory import load_inventory

OF_REFERENCE = (FIXTURES / NAME).resolve()
PLAN = pytest.StashKey[Plan]()
RISKS = pytest.StashKey[list[Risk]]()
SIDES = pytest.StashKey[Sides]()


@dataclass(frozen=True)
class Settings:
    """The values of the options, from the command line or the environment."""

    plan_file: Path
    profiles: Sequence[str]
    """Profiles that override the plan, in this order."""
    overrides: Sequence[str]
    """Single settings that override plan and profiles."""
    changes: Sequence[str]
    """Changes of the living cluster."""
    state: State
    """The lab's folders."""
    labs: int
    """Labs of this run, one for each worker of pytest-xdist."""
    accel: str
    keep_lab: bool
    inventory: Path | None
    """Inventory of an existing cluster; None for a lab."""
    objectives: Path
    repeat: int
    until_broken: Sequence[str]
    """Numbers of the invariants whose first violation ends a test."""
    freeze: bool
    """Whether the lab of a failed test is saved with its fault in place."""
    returns: bool
    """Whether each test waits until the cluster is as before."""
    restores: bool
    """Whether a checkpoint is used."""
    evidence: bool
    """Whether evidence of passed tests is kept."""
    confirm: int = 0
    """Further runs of a failed test."""
    fail_on_new_lines: bool = False
    priority: bool = True
    """Whether the lab gets the CPUs before other programs."""

    def read_plan(
        self, changes: Mapping[str, Overlay] | None = None, file: Path | None = None
    ) -> Plan:
        """Read the plan or another file, with the profiles, the settings and these changes."""
        profiles, settings = self.profiles, self.overrides
        return load(file or self.plan_file, profiles=profiles, settings=settings, changes=changes)


def settings(config: pytest.Config) -> Settings:
    """Return the settings of this run.

    Raises:
        InputError: an option, or its environment variable, has an invalid value.
    """

    def value(name: str) -> str:
        """Return the option `name` from the command line, its variable, or else its default."""
        given: str | None = config.getoption(destination(name), None)
        if given is not None:
            return given
        return os.environ.get(VARIABLES.get(name, ""), "") or DEFAULTS.get(name, "")

    def path(name: str) -> Path:
        """Return the option `name` as a path. Raises InputError if it is none."""
        try:
            return given_path(value(name))
        except ValueError as error:
            raise InputError(f"--{name}: {error}") from None

    def listed(name: str) -> list[str]:
        """Return the values of the repeatable option `name`; its variable has them with commas."""
        given: list[str] | None = config.getoption(destination(name), None)
        return _split_at_commas(value(name)) if given is None else given

    def is_set(name: str) -> bool:
        """Return whether the flag `name` was given."""
        return bool(config.getoption(destination(name), None))

    if is_set("freeze-on-failure") and is_set("no-checkpoint"):
        raise InputError("--freeze-on-failure saves a checkpoint: leave out --no-checkpoint")
    kept_plan = request_of(config).kept_plan
    plan = Path(kept_plan) if kept_plan else plan_file(path("plan"))
    is_at_home = (project_at(home(config)) or not IN_CHECKOUT) and not _is_given(config, "lab-dir")
    lab_dir = labs_of(home(config)) if is_at_home else path("lab-dir")
    return Settings(
        plan_file=plan,
        profiles=[] if kept_plan else listed("profile"),
        overrides=[] if kept_plan else listed("set"),
        changes=listed("change"),
        state=State(lab_dir, lab_of(config, value("lab"))),
        labs=getattr(config, "workerinput", {}).get("workercount", 1),
        accel=_check_acceleration(value("accel")),
        keep_lab=is_set("keep-lab"),
        inventory=path("inventory") if _is_given(config, "inventory") else None,
        objectives=path("objectives")
        if _is_given(config, "objectives")
        else _default_objectives_file(config, plan),
        repeat=_parse_count("repeat", value("repeat"), least=1),
        confirm=_parse_count("confirm", value("confirm"), least=0),
        fail_on_new_lines=is_set("fail-on-new-lines"),
        until_broken=_parse_invariants(value("until-broken")),
        freeze=is_set("freeze-on-failure"),
        returns=is_set("return"),
        restores=not is_set("no-checkpoint"),
        evidence=is_set("evidence"),
        priority=not is_set("no-priority"),
    )


def risks_of(config: pytest.Config) -> list[Risk]:
    """Return the accepted risks of this run. They are read with its plan, before a build."""
    plan_of(config)
    return config.stash[RISKS]


def _read_risks(config: pytest.Config, plan: Plan) -> list[Risk]:
    """Return the risks of the project, and those beside the plan or the inventory.

    Those of the reference count only for the shipped plan. Nobody has accepted them for another.
    """
    options = settings(config)
    files = {*risk_files(home(config), options.inventory or options.plan_file)}
    files.discard(OF_REFERENCE)
    if not (options.inventory or plan.twin) and _is_shipped_plan(config):
        files.add(OF_REFERENCE)
    files |= {*options.plan_file.parent.glob(COPY)}
    return [risk for file in sorted(files) for risk in read_risks(file)]


def _is_shipped_plan(config: pytest.Config) -> bool:
    """Return whether `--plan` is missing or names the shipped reference plan.

    An earlier night's copy of a plan is as that.
    """
    given: str | None = config.getoption(destination("plan"), None)
    name = given or os.environ.get(VARIABLES["plan"]) or DEFAULTS["plan"]
    return plan_file(given_path(name)) == given_path(DEFAULTS["plan"])


def plan_of(config: pytest.Config) -> Plan:
    """Return the plan from which this run builds its cluster. It is read once.

    Raises:
        UsageError: an option or the plan has a mistake.
    """
    if PLAN not in config.stash:
        try:
            config.stash[RISKS] = _read_risks(config, sides(config).built)
            config.stash[PLAN] = sides(config).built
        except InputError as error:
            raise pytest.UsageError(str(error)) from None
    return config.stash[PLAN]


def sides(config: pytest.Config) -> Sides:
    """Return the changes of this run, with the plan before and after them.

    Raises:
        InputError: a change has a mistake, or does not fit the plan.
    """
    if SIDES not in config.stash:
        options = settings(config)
        run_sides = sides_of([*map(load_change, options.changes)], options.read_plan)
        if side_or_file := request_of(config).limits_of:
            plan = {"unchanged": run_sides.unchanged, "changed": run_sides.changed}.get(
                side_or_file
            )
            run_sides = replace(run_sides, limits_of=plan or load(Path(side_or_file)))
        config.stash[SIDES] = run_sides
    return config.stash[SIDES]


def check(config: pytest.Config) -> None:
    """Check all options, and the files that are used only after minutes of building.

    This also adds the plugins for `--shard` and `--inventory`.

    Raises:
        UsageError: names the file or the option.
    """
    try:
        options = settings(config)
        plan_of(config)
        check_objectives(options.objectives)
        if _is_given(config, "shard") or _is_given(config, "shard-by"):
            config.pluginmanager.register(Shard(config))
        _prepare_existing_cluster(config, options)
    except InputError as error:
        raise pytest.UsageError(str(error)) from None


def _prepare_existing_cluster(config: pytest.Config, options: Settings) -> None:
    """Check the options that concern `--inventory`, and load its plugin if it is given."""
    if options.inventory is None:
        for name in ("dry-run", "cluster-name"):
            if _is_given(config, name):
                raise InputError(f"--{name} is for an existing cluster; add --inventory FILE")
        return
    load_inventory(options.inventory)
    if options.changes:
        raise InputError("--change: a cluster of your own is not changed; leave out --inventory")
    more_faults = {"--confirm": options.confirm, "-n": config.getoption("dist", "no") != "no"}
    for name, is_used in more_faults.items():
        if is_used and _is_given(config, "cluster-name"):
            why = "an existing cluster gets one fault at a time, and none after a failure"
            raise InputError(f"{name}: {why}; leave it out")
    config.pluginmanager.import_plugin("quorate.pytest_plugin.existing")


def _default_objectives_file(config: pytest.Config, plan: Path) -> Path:
    """Return the objectives file beside a twin's `plan`, or else the shipped one.

    The shipped limits follow the cluster's timers.
    """
    beside_plan = plan.parent / OBJECTIVES
    if request_of(config).limits_of:
        from quorate.site.twin.folder import writer_of  # other runs start sooner without

        if writer_of(beside_plan) == "twin":
            return Path(DEFAULTS["objectives"])
    is_twin = beside_plan.is_file() and content(plan, Plan).get("twin")
    return beside_plan if is_twin else Path(DEFAULTS["objectives"])


def _is_given(config: pytest.Config, name: str) -> bool:
    """Return whether the option `name` was given, or its environment variable is set."""
    in_environment = bool(os.environ.get(VARIABLES.get(name, "")))
    return config.getoption(destination(name), None) is not None or in_environment


def _split_at_commas(text: str) -> list[str]:
    """Return the words between commas, without spaces around them."""
    return [word.strip() for word in text.split(",") if word.strip()]


def _check_acceleration(name: str) -> str:
    """Return the validated acceleration. argparse's own error message has four lines."""
    if name not in ACCELERATIONS:
        choices = ", ".join(ACCELERATIONS)
        raise InputError(f"--accel {name} (or QUORATE_ACCEL): unknown, write one of {choices}")
    return name


def _parse_count(option: str, text: str, *, least: int) -> int:
    """Return `text` as a count from `least` to 9999. Raises InputError, which names `option`."""
    if not re.fullmatch("0|[1-9][0-9]{0,3}", text) or int(text) < least:
        raise InputError(f"--{option} {text}: write a count from {least} to 9999")
    return int(text)


def _parse_invariants(text: str) -> list[str]:
    """Return the invariants' numbers in `text`, as I5,I6. Raises InputError for an unknown one."""
    numbers = _split_at_commas(text)
    if unknown := unknown_numbers(numbers):
        raise InputError(f"--until-broken: {unknown}")
    return numbers
