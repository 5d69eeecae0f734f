"""Commands that control a lab: doctor, up, ssh, down and thaw."""

import os
from dataclasses import asdict
from pathlib import Path
from typing import Annotated

import typer
from rich.console import Console
from rich.text import Text

from quorate.cli.options import (
    LAB_DIR,
    LITERAL,
    Accel,
    Command,
    Discard,
    FrozenMoment,
    Json,
    LabDir,
    LabName,
    Node,
    Overrides,
    PlanFile,
    Profiles,
    app,
)
from quorate.cli.output import print_json
from quorate.errors import ClusterError, Exit, InputError, LabError
from quorate.host.checks import Verdict
from quorate.host.doctor import examine
from quorate.lab.capsule import Capsule, require_root
from quorate.lab.choices import forget_unused
from quorate.lab.state import State
from quorate.outputs import BUG_REPORT
from quorate.paths import reports_of
from quorate.plan.load import DEFAULT_PLAN, load, origins
from quorate.plan.plan import Plan
from quorate.progress import reporter
lazy from quorate.build.living import living_cluster
lazy from quorate.faults import expiry
lazy from quorate.host.bug_report import bug_report
lazy from quorate.lab.checkpoint import discard_all
lazy from quorate.lab.lab import Lab
lazy from quorate.lab.own_image import delete_copies

STYLES = {Verdict.OK: "green", Verdict.NOTE: "yellow", Verdict.LACKING: "bold red"}
REPORT = Path("quorate-doctor.txt")
_REPORT = typer.Option("--report", help=f"Write {REPORT} for a bug report, without secrets.")
_NO_PRIORITY = typer.Option("--no-priority", help="Share the CPUs equally with other programs.")
SSH_OPTIONS = ("IdentitiesOnly=yes", "StrictHostKeyChecking=accept-new", "LogLevel=ERROR")


@app.command()
def doctor(
    lab: LabName = "default",
    lab_dir: LabDir = LAB_DIR,
    plan: PlanFile = DEFAULT_PLAN,
    as_json: Json = False,
    report: Annotated[bool, _REPORT] = False,
) -> None:
    """Check that this machine can run a lab.

    Prints a finding for each need, and the remedy for what is lacking. Changes and builds nothing.
    Exits with 1 if something needed is lacking.
    """
    if report:
        BUG_REPORT.check(REPORT)
    state = State(lab_dir, lab)
    findings = examine(state, plan)
    if report:
        run_log = reports_of(Path.cwd()) / "latest" / "log.txt"
        BUG_REPORT.write(REPORT, bug_report(state, findings, run_log))
        reporter.say(f"wrote {REPORT}; it has paths of this machine: read it before you send it")
    lacking = any(finding.verdict is Verdict.LACKING for finding in findings)
    if as_json:
        print_json([asdict(finding) for finding in findings])
        raise typer.Exit(Exit.FAILED if lacking else Exit.OK)
    verdict_width = max((len(finding.verdict) for finding in findings), default=0)
    what_width = max((len(finding.what) for finding in findings), default=0)
    console = Console(soft_wrap=True)  # a command with a line break cannot be pasted
    for finding in findings:
        verdict = Text(finding.verdict.ljust(verdict_width), STYLES[finding.verdict])
        console.print(Text.assemble(verdict, f"  {finding.what:{what_width}}  {finding.detail}"))
    if lacking:
        raise typer.Exit(Exit.FAILED)


@app.command()
def up(
    lab: LabName = "default",
    lab_dir: LabDir = LAB_DIR,
    plan: PlanFile = DEFAULT_PLAN,
    profile: Profiles = None,
    setting: Overrides = None,
    accel: Accel = "auto",
    no_priority: Annotated[bool, _NO_PRIORITY] = False,
) -> None:
    """Start the lab, and leave it running with its cluster settled and its guests serving.

    The cluster is restored from its checkpoint in seconds, or built in minutes.
    """
    state, wanted = State(lab_dir, lab), load(plan, profiles=profile or [], settings=setting or [])
    reporter.remember_in(state.root / "steps.json")
    for line in origins(plan, wanted):
        reporter.say(line)
    started = Lab(wanted, state, wanted_accel=accel)
    started.open(priority=not no_priority)
    try:
        living_cluster(started, changes=(), changed=wanted, keep=True)
    except ClusterError as error:
        started.down()
        raise LabError(f"the cluster cannot be built: {error}") from None
    except BaseException:
        started.down()
        raise
    finally:
        started.close()
    print(f"lab {lab} is up: `quorate status`, `quorate ssh NODE`; `quorate down` ends it")


@app.command(context_settings=LITERAL)
def ssh(
    node: Node,
    command: Command = None,
    lab: LabName = "default",
    lab_dir: LabDir = LAB_DIR,
) -> None:
    """Log in to a node as root, or run a command there.

    Options go before the node's name. Everything after it is the command.
    """
    require_root()
    state = State(lab_dir, lab)
    nodes = load_plan(state).nodes
    if node not in nodes:
        raise InputError(f"no node {node!r} in the plan; name one of {', '.join(nodes)}")
    Capsule(state).enter_network()
    # Machines that are built again have new host keys. The folder is emptied then, so ssh finds
    # no old key.
    known_hosts = f'UserKnownHostsFile="{state.folder}/vagrant/known_hosts"'
    options = [word for option in (known_hosts, *SSH_OPTIONS) for word in ("-o", option)]
    target = f"root@{nodes[node].addresses['mgmt']}"
    key = str(state.keys / "ssh")
    os.execvp("ssh", ["ssh", "-i", key, "-F", "none", *options, target, *(command or [])])


@app.command()
def down(
    lab: LabName = "default",
    lab_dir: LabDir = LAB_DIR,
    discard: Discard = False,
) -> None:
    """Stop the lab immediately.

    Its checkpoint stays for the next start. Does nothing if the lab is down. Fails while a test run
    holds the lab.
    """
    state = State(lab_dir, lab)
    if not state.folder.is_dir():
        print(f"lab {lab}: there is none")
        if discard:
            _delete_copies(state)
        return
    require_root()
    with state.lock():
        capsule = Capsule(state)
        print(f"lab {lab}: {'ended' if capsule.running else 'was down'}")
        capsule.stop()
        if discard:
            discard_all(state)
            forget_unused(state)
            print(f"lab {lab}: its checkpoints are deleted")
    if discard:
        _delete_copies(state)


def _delete_copies(state: State) -> None:
    """Delete the copies of the user's image in the lab of `state`, and in those made for it.

    A gate, a night and each worker have labs of their own, whose names begin with this one's.
    """
    prefix = f"{state.name[:32].rstrip('-')}-"
    for lab in (state, *state.others):
        if not lab.own_vm.exists():
            continue
        if lab != state and not lab.name.startswith(prefix):
            print(f"a copy of your image is left; type: quorate down --discard --lab {lab.name}")
            continue
        with lab.lock():
            Capsule(lab).stop()
            delete_copies(lab)
        print(f"lab {lab.name}: the copies of your image are deleted")


@app.command()
def thaw(moment: FrozenMoment, lab: LabName = "default", lab_dir: LabDir = LAB_DIR) -> None:
    """Restore a frozen lab to the moment in which its test failed.

    The fault is still in place. Examine the lab with `quorate status` and `quorate ssh`. The frozen
    lab does not change, so it can be thawed again. The next test run starts from the checkpoint.
    """
    require_root()
    state = State(lab_dir, lab)
    if moment not in state.frozen_moments:
        available = ", ".join(state.frozen_moments) or "nothing"
        raise InputError(f"nothing frozen as {moment!r}; there is: {available}")
    thawed = Lab(load_plan(state), state, wanted_accel="auto")
    with thawed.state.lock():
        thawed.thaw(moment)
        thawed.close()
    print("thawed: `quorate status`, `quorate ssh NODE`; `quorate down` ends it")


@app.command(hidden=True)
def expire(order: Path, lab: LabName = "default", lab_dir: LabDir = LAB_DIR) -> None:
    """Revert a fault that its test has left. A process of the lab runs this command."""
    if order.exists():  # otherwise the fault was lifted in time
        state = State(lab_dir, lab)
        attached = Lab(load_plan(state), state, wanted_accel="auto")
        attached.attach()
        expiry.expire(order, attached)


def load_plan(state: State) -> Plan:
    """Load the lab's resolved plan, or the reference plan if the lab was never up.

    Raises:
        InputError: the plan is damaged, or of another version of Quorate. The message has the way
            out.
    """
    if not state.plan.exists():
        return load(DEFAULT_PLAN)
    try:
        return load(state.plan)
    except InputError as error:
        raise InputError(f"{error}; `quorate up` writes a new one") from None
