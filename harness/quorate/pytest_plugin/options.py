"""The options and marks of the plugin. They are there in each run of pytest, so this is only data.

An option has a name that no other plugin has, as `--quorate-plan`, and a short one (`--plan`)
unless another plugin has that. Some can be set by an environment variable as well, see settings.py.
"""

import os

import pytest

from quorate.paths import FIXTURES, HOME, labs_of

ACCELERATIONS = ("auto", "kvm", "tcg")
OPTIONS: dict[str, dict[str, str]] = {
    "plan": {"metavar": "FILE", "help": "plan of the lab (QUORATE_PLAN)"},
    "profile": {
        "action": "append",
        "metavar": "NAME",
        "help": "overlay the plan with a profile: a name in fixtures/profiles, or a file; may be "
        "repeated (QUORATE_PROFILE, names separated by commas)",
    },
    "set": {
        "action": "append",
        "metavar": "KEY=VALUE",
        "help": "override one setting of the plan, as pacemaker.resource_stickiness=0; may be "
        "repeated",
    },
    "change": {
        "action": "append",
        "metavar": "CHANGE",
        "help": "change the running cluster first: KEY=VALUE, a file, or a name in "
        "fixtures/changes/broken; may be repeated",
    },
    "objectives": {
        "metavar": "FILE",
        "help": "limits that differ from the reference objectives (QUORATE_OBJECTIVES)",
    },
    "lab": {"metavar": "NAME", "help": "name of the lab (QUORATE_LAB)"},
    "lab-dir": {
        "metavar": "FOLDER",
        "help": "folder of images, machines and checkpoints (QUORATE_LAB_DIR)",
    },
    "inventory": {
        "metavar": "FILE",
        "help": "test an existing cluster; the file names its nodes, its services and the allowed "
        "faults (QUORATE_INVENTORY)",
    },
    "cluster-name": {
        "metavar": "NAME",
        "help": "inject the faults that the inventory allows; NAME must be the cluster's name",
    },
    "dry-run": {
        "action": "store_true",
        "help": "print the commands of the faults that the inventory allows, and inject none",
    },
    "accel": {
        "metavar": "{" + ",".join(ACCELERATIONS) + "}",
        "help": "acceleration of the nodes (QUORATE_ACCEL)",
    },
    "freeze-on-failure": {
        "action": "store_true",
        "help": "save the lab of a failed test with its fault in place, for `quorate thaw`",
    },
    "until-broken": {
        "metavar": "NUMBERS",
        "help": "end a test at the first violation of one of these invariants, as I5,I6",
    },
    "evidence": {
        "action": "store_true",
        "help": "keep evidence of passed tests too: states, journals, consoles, scheduler inputs",
    },
    "repeat": {"metavar": "N", "help": "run each test that injects a fault N times"},
    "confirm": {
        "metavar": "N",
        "help": "run a failed test N more times from the same checkpoint, to see whether it always "
        "fails; it stays failed",
    },
    "fail-on-new-lines": {
        "action": "store_true",
        "help": "fail a test for each error in a log that is neither an alarm nor a known line",
    },
    "shard": {"metavar": "1/4", "help": "run one of several parts of about equal length"},
    "shard-by": {
        "action": "append",
        "metavar": "RUN",
        "help": "cut the shards by the durations in a stored run, the same one for all shards; may "
        "be repeated",
    },
    "return": {
        "action": "store_true",
        "help": "let each test wait until the cluster is as before; by default, a test ends when "
        "its promise is kept",
    },
    "no-checkpoint": {
        "action": "store_true",
        "help": "let each test start from the cluster that the one before has left, put in order; "
        "by default, it starts from a checkpoint",
    },
    "no-priority": {
        "action": "store_true",
        "help": "share the CPUs equally with other programs; by default, the lab comes first",
    },
    "keep-lab": {"action": "store_true", "help": "leave the lab up when the run ends"},
}
"""The arguments of `add_argument` for each option, by its short name."""
VARIABLES = {
    name: f"QUORATE_{name.upper().replace('-', '_')}"
    for name in ("plan", "profile", "objectives", "lab", "lab-dir", "inventory", "accel")
}
"""Environment variables of options that a script may want to set once."""
DEFAULTS = {
    "plan": str(FIXTURES / "lab.yml"),
    "objectives": str(FIXTURES / "objectives.yml"),
    "lab": "default",
    "lab-dir": str(labs_of(HOME)),
    "accel": "auto",
    "until-broken": "",
    "repeat": "1",
    "confirm": "0",
}
MARKS = (
    "slow: takes many minutes or needs its own lab; runs only with -m slow",
    "quick: one of the few tests to run first: the installation, power cuts, and a move",
    "common: a common fault of another kind, for -m 'quick or common'",
    "one_guest: runs for the first guest only, because the data nodes are alike",
    "per_node: judges all guests, so one run serves each guest of the same node",
    "includes(test, **parameters): has the fault and all promises of that test, so it serves both",
    "core: a gate runs it for any change, and so does each night",
    "nightly: a night prefers one of its cases to the other tests that wait their turn",
    "concerns(*topics): a gate runs it for a change of these, as concerns('memory', 'placement')",
    "needs(*features): is skipped on a cluster without them, as needs('arbitrator', 'drbd')",
    "returns: waits until the cluster is as before; other tests end when their promise is kept",
    "minutes: takes more than two minutes in emulation; -m 'not minutes' leaves it out",
    "release_upgrade: takes each node from Debian 12 to 13; a night plans its time for that",
    "allowed_as(name): injects that fault into an existing cluster, if its inventory allows it",
    "lab_only: is left out with --inventory",
    "as_planned: compares the installation with the plan, so it is left out with --inventory",
    "power: a fault of power or of a whole machine",
    "network: a fault of links and packets",
    "storage: a fault of disks, file systems and replicas",
    "process: a fault of a daemon or of a guest",
    "fencing: a fault of fencing",
    "operations: what the administrator does to a cluster",
    "exhaustion: a resource of a node or of a guest is used up",
    "capacity: one data node runs the guests of both",
)
"""The marks that suites use."""
OF_THE_NIGHT = {
    "quorate_nodes": "nodes, as for `quorate collect`: each night renews the twin from them",
    "quorate_ssh": "the program that logs in to those nodes, with its options",
    "quorate_sudo": "true to read their files with sudo",
    "quorate_files": "files, as for `quorate twin`: each night renews the twin from them",
    "quorate_guests": "the VMs that this twin boots; by default all",
}
"""Keys of pytest.ini."""


def destination(name: str) -> str:
    """Return the attribute under which pytest stores the option `name`, as `quorate_lab_dir`."""
    return f"quorate_{name.replace('-', '_')}"


def any_given(config: pytest.Config) -> bool:
    """Return whether this run has an option of Quorate, or a variable for one."""
    given = (config.getoption(destination(name), None) is not None for name in OPTIONS)
    return any(given) or any(map(os.environ.get, VARIABLES.values()))


def add_options(parser: pytest.Parser) -> None:
    """Add each option with its long name, as `--quorate-plan`, and the night's ini keys."""
    title = (
        "the lab and its cluster (where no other plugin has the name, --lab means --quorate-lab)"
    )
    group = parser.getgroup("quorate", title)
    for name, arguments in OPTIONS.items():
        group.addoption(f"--quorate-{name}", dest=destination(name), default=None, **arguments)
    for key, meaning in OF_THE_NIGHT.items():
        parser.addini(key, meaning)
