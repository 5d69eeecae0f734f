"""A run with `--inventory`. Its fixtures take the place of the lab's."""

from collections.abc import Generator, Iterator

import pytest
from ruamel.yaml import YAML

from quorate import lab_time
from quorate.cluster.cluster import Cluster
from quorate.errors import ClusterError, Exit, InputError, Invalid, LabError, Unsupported
from quorate.existing import restore
from quorate.existing.coverage import WHOLE
from quorate.existing.faults import Allowable, Fence
from quorate.existing.guard import Guard
from quorate.existing.observers import observers_of
from quorate.existing.scenarios import cut, fault_aimed_at
from quorate.existing.target import ExistingCluster
from quorate.existing.waits import WatchedCluster
from quorate.faults.inject import Injector
from quorate.judge import limits
from quorate.observe.observation import Observers
from quorate.plan.mistakes import first_of
from quorate.plan.plan import Acceleration, GuestPlan
from quorate.progress import reporter
from quorate.pytest_plugin.options import destination
from quorate.pytest_plugin.settings import PLAN, plan_of, settings
from quorate.pytest_plugin.stash import RUN
from quorate.record.timeline import Timeline
from quorate.runs.run_folder import milestones
from quorate.services import probes
from quorate.target.inventory import load_inventory
from quorate.target.target import Target
from quorate.trial.trial import Trial

CLUSTER = pytest.StashKey[ExistingCluster]()
GUARD = pytest.StashKey[Guard]()
MARK = "allowed_as"


@pytest.hookimpl(tryfirst=True)
def pytest_sessionstart(session: pytest.Session) -> None:
    """Read the cluster: its nodes, services and links are the parameters of the tests."""
    config = session.config
    try:
        cluster = config.stash[CLUSTER] = _read_cluster(config)
    except InputError as error:
        raise pytest.UsageError(f"{settings(config).inventory}: {error}") from None
    except LabError as error:
        pytest.exit(str(error), returncode=Exit.LAB)
    config.add_cleanup(cluster.shell.close)
    config.stash[PLAN] = cluster.plan
    if (name := _given_cluster_name(config)) and name != cluster.topology.name:
        actual_name = cluster.topology.name or "without a cluster_name in corosync.conf"
        raise pytest.UsageError(
            f"--cluster-name {name}: the inventory leads to the cluster {actual_name}"
        )


def _read_cluster(config: pytest.Config) -> ExistingCluster:
    """Load the inventory, log in to its nodes, and return the cluster that they report."""
    options, plan = settings(config), plan_of(config)
    assert options.inventory
    inventory = load_inventory(options.inventory)
    for line in probes.warnings(inventory.services):
        reporter.say(f"warning: {line}")
    accel = Acceleration.KVM
    if options.accel == Acceleration.TCG:  # its nodes are emulated, and may have slow clocks
        lab_time.run_at(plan.clock_rate)
        accel = Acceleration.TCG
    with reporter.step(f"reading {', '.join(inventory.addresses)}"):
        return ExistingCluster(plan, inventory, options.state.folder, accel)


def _given_cluster_name(config: pytest.Config) -> str:
    """Return the value of --cluster-name, or ""."""
    return config.getoption(destination("cluster-name")) or ""


def _is_dry_run(config: pytest.Config) -> bool:
    """Return whether --dry-run was given."""
    return bool(config.getoption(destination("dry-run")))


@pytest.hookimpl(trylast=True)
def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    """Make a test for each link of Corosync, and a move for each further node."""
    cluster, mark = metafunc.config.stash[CLUSTER], metafunc.definition.get_closest_marker(MARK)
    if mark and "link" in metafunc.fixturenames:
        metafunc.parametrize("link", cluster.link_ids or [0], ids="link{}".format)
    if mark and "nth_move" in metafunc.fixturenames:
        later = range(2, len(cluster.topology.nodes))
        moves = [pytest.param(number, id=f"move{number}") for number in later]
        metafunc.parametrize("nth_move", [pytest.param(1, id=pytest.HIDDEN_PARAM), *moves])


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Leave out the moves for which a service has no node."""

    def is_spare(item: pytest.Item) -> bool:
        """Return whether `item` is a further move of a guest that has no further node."""
        parameters = item.callspec.params if hasattr(item, "callspec") else {}
        nodes = getattr(parameters.get("guest"), "nodes", ())
        return bool(parameters.get("nth_move", 1) >= max(2, len(nodes)))

    items[:] = [item for item in items if not is_spare(item)]


@pytest.hookimpl(wrapper=True, trylast=True)
def pytest_runtest_makereport(
    item: pytest.Item, call: pytest.CallInfo[None]
) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    """End a run with real faults at its first failure, and tell the guard of each pass."""
    report = yield
    fixtures = getattr(item, "funcargs", None) or {}
    # pytest turns the report of a limit or an accepted risk into an xfail only after this hook.
    is_tolerated = call.excinfo is not None and call.excinfo.errisinstance(pytest.xfail.Exception)
    injects_faults = _given_cluster_name(item.config) and not _is_dry_run(item.config)
    if report.failed and not is_tolerated and injects_faults:
        item.session.shouldfail = "the first failure ends the run on an existing cluster"
    # A tolerated test has broken its promise too: it needs the clean-up, and covers no node.
    if report.passed and call.when == "call" and "inject" in fixtures:
        item.config.stash[GUARD].passed(fixtures["cluster"])
    if item.config.get_verbosity() <= 0:  # the terminal has shown them
        report.sections = [part for part in report.sections if "Captured log" not in part[0]]
    if call.excinfo and call.excinfo.errisinstance((ClusterError, LabError)):
        report.longrepr = call.excinfo.getrepr(style="value", chain=False)
    return report


@pytest.hookimpl(wrapper=True)
def pytest_unconfigure(config: pytest.Config) -> Generator[None]:
    """Report the cluster's final state and what was not tested, on the page and the terminal."""
    if (guard := config.stash.get(GUARD, None)) is None:
        return (yield)
    state, left_out = guard.state(), "; ".join(guard.coverage.left_out())
    milestones.facts |= {"state_at_end": restore.in_words(state), "not_covered": left_out}
    try:
        return (yield)
    finally:
        for line in (*state, f"Not tested: {left_out}." if left_out else WHOLE):
            reporter.say(line)


@pytest.fixture(scope="session")
def own_cluster(pytestconfig: pytest.Config) -> ExistingCluster:
    """The existing cluster that the inventory names."""
    cluster = pytestconfig.stash[CLUSTER]
    if wrong := [*probes.mistakes(cluster.inventory.services)]:
        pytest.exit(f"{settings(pytestconfig).inventory}: {first_of(wrong)}", Exit.USAGE)
    milestones.facts |= {"profile": cluster.accel, "clock_rate": f"{lab_time.lab_s(1):g}"}
    milestones.facts["existing"] = cluster.topology.name
    pytestconfig.stash[GUARD] = _make_guard(cluster, pytestconfig)
    return cluster


def _make_guard(target: ExistingCluster, config: pytest.Config) -> Guard:
    """Make the guard of the run, and say at once which allowed faults it will leave out."""
    folder = config.stash.get(RUN, None)
    guard = Guard(
        target, name=_given_cluster_name(config), dry_run=_is_dry_run(config), folder=folder
    )
    for name in target.inventory.allow:
        if name in target.lacks:
            reporter.say(f"no {name}: {target.lacks[name]}")
    try:
        for error in guard.errors():
            reporter.say(f"no fault will be injected: {error}")
    except InputError as comment:  # one that switches a rule off
        pytest.exit(str(comment), Exit.USAGE)
    if "cut-link" in target.inventory.allow:
        for link in target.link_ids:
            try:
                guard.require_harmless(cut(target, target.topology.data_nodes[0], link))
            except Invalid as refusal:
                reporter.say(str(refusal))
    return guard


@pytest.fixture
def fault_guard(living_cluster: Target, request: pytest.FixtureRequest) -> Iterator[Guard]:
    """Skips each test that would change the cluster, unless the inventory allows its fault."""
    del living_cluster
    mark, config = request.node.get_closest_marker(MARK), request.config
    if mark is None:
        raise Unsupported("the test is for the lab; suites/smoke is for an existing cluster")
    guard = config.stash[GUARD]
    guard.require_allowed(*mark.args)
    if not _is_dry_run(config):
        guard.require_confirmed()
    guard.require_sound()
    yield guard
    guard.release()


@pytest.fixture
def allowed_fault(
    fault_guard: Guard,
    own_cluster: ExistingCluster,
    guest: GuestPlan,
    request: pytest.FixtureRequest,
) -> Allowable:
    """The fault that the test's mark names, aimed at the guest. A dry run prints it, and ends."""
    [name] = request.node.get_closest_marker(MARK).args
    parameters = request.node.callspec.params

    def aim() -> Allowable:
        """Return the marked fault, aimed at the node on which the guest runs now."""
        if name == Fence.ALLOWED_AS:
            return Fence(parameters["node"])
        unvisited = fault_guard.coverage.unvisited(guest)
        return fault_aimed_at(name, own_cluster, guest, parameters.get("link", 0), unvisited)

    fault = aim()
    fault_guard.require_harmless(fault)
    if _is_dry_run(request.config):
        for line in fault_guard.describe(fault):
            reporter.say(line)
    fault_guard.require_ready(fault)
    fault_guard.require_confirmed()
    if proofs := fault_guard.unproved(fault):
        reporter.say(f"before {name}, each node is fenced alone to prove its device")
    for proof in proofs:
        fault_guard.prove_unobserved(proof)
    return aim() if proofs else fault  # they have moved the services


@pytest.fixture
def restored(fault_guard: Guard, living_cluster: Target, request: pytest.FixtureRequest) -> Target:
    """The cluster as it is, for a test that has passed the guard."""
    del fault_guard
    request.getfixturevalue("allowed_fault")
    return living_cluster


@pytest.fixture
def cluster(restored: ExistingCluster, timeline: Timeline) -> Cluster:
    """The cluster, with waits that end when Pacemaker can do nothing more."""
    return WatchedCluster(restored, timeline)


@pytest.fixture
def quorate_observers() -> Observers:
    """The observers that work through SSH alone."""
    return observers_of


@pytest.fixture
def inject(cluster: Cluster, trial: Trial, fault_guard: Guard) -> Iterator[Injector]:
    """Injects an allowed fault, after its timer runs on a node."""
    ready, expiry = trial.before_fault, fault_guard.arm
    injector = Injector(cluster.target, cluster.timeline, ready=ready, expiry=expiry)
    with fault_guard.cleaning_up(injector, cluster.timeline):
        yield injector


@pytest.fixture
def objectives(restored: ExistingCluster, pytestconfig: pytest.Config) -> limits.Objectives:
    """The limits from the cluster's timers, with `--objectives` over them. The run keeps them."""
    file, users_file = pytestconfig.stash[RUN] / "objectives.yml", settings(pytestconfig).objectives
    restart_s = restored.inventory.restart_s if restored.accel is Acceleration.KVM else None
    limits_in_force = limits.in_force(users_file, restored.topology.timers, restart_s)
    YAML(typ="safe", pure=True).dump(limits_in_force, file)
    loaded, timers = limits.load(file), restored.topology.timers
    return limits.with_seen_restarts(loaded, timers, restart_s) if restart_s and timers else loaded
