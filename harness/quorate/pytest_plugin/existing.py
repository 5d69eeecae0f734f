"""A run with `--inventory`. Its fixtures take the place of the lab's."""

from collections.abc import Generator, Iterator

import pytest
from ruamel.yaml import YAML

from quorate import lab_time
from quorate.cluster.cluster import Cluster
from quorate.errors import Exit, InputError, LabError, Unsupported
from quorate.existing import probes
from quorate.existing.faults import Allowable
from quorate.existing.guard import Guard
from quorate.existing.observers import observers_of
from quorate.existing.scenarios import aimed
from quorate.existing.target import ExistingCluster
from quorate.faults.inject import Injector
from quorate.judge import limits
from quorate.observe.observation import Observers
from quorate.plan.mistakes import first_of
from quorate.plan.plan import Acceleration, GuestPlan
from quorate.progress import reporter
from quorate.pytest_plugin.options import destination
from quorate.pytest_plugin.settings import PLAN, plan_of, settings
from quorate.pytest_plugin.stash import RUN
from quorate.runs.run_folder import milestones
from quorate.target.inventory import load_inventory
from quorate.target.own_cluster import OwnCluster
from quorate.target.target import Target
from quorate.trial import Trial

CLUSTER = pytest.StashKey[OwnCluster]()
MARK = "allowed_as"


@pytest.hookimpl(tryfirst=True)
def pytest_sessionstart(session: pytest.Session) -> None:
    """Read the cluster: its nodes, services and links are the parameters of the tests."""
    config = session.config
    try:
        cluster = config.stash[CLUSTER] = _cluster(config)
    except InputError as error:
        raise pytest.UsageError(f"{settings(config).inventory}: {error}") from None
    except LabError as error:
        pytest.exit(str(error), returncode=Exit.LAB)
    config.add_cleanup(cluster.shell.close)
    config.stash[PLAN] = cluster.plan
    if (name := _given_name(config)) and name != cluster.topology.name:
        own = cluster.topology.name or "without a cluster_name in corosync.conf"
        raise pytest.UsageError(f"--cluster-name {name}: the inventory leads to the cluster {own}")


def _cluster(config: pytest.Config) -> OwnCluster:
    options, plan = settings(config), plan_of(config)
    assert options.inventory
    inventory = load_inventory(options.inventory)
    if inventory.is_of(plan):
        return OwnCluster(plan, inventory, options.state.folder)
    accel = Acceleration.KVM
    if options.accel == Acceleration.TCG:  # its nodes are emulated, and may have slow clocks
        lab_time.run_at(plan.clock_rate)
        accel = plan.timers(Acceleration.TCG)
    with reporter.step(f"reading {', '.join(inventory.addresses)}"):
        return ExistingCluster(plan, inventory, options.state.folder, accel)


def _given_name(config: pytest.Config) -> str:
    return config.getoption(destination("cluster-name")) or ""


def _is_dry(config: pytest.Config) -> bool:
    return bool(config.getoption(destination("dry-run")))


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    """Make a test for each link of Corosync."""
    if "link" in metafunc.fixturenames and metafunc.definition.get_closest_marker(MARK):
        cluster = metafunc.config.stash[CLUSTER]
        nodes = cluster.health.values() if isinstance(cluster, ExistingCluster) else ()
        links = sorted({link for node in nodes for link in node.addresses})
        metafunc.parametrize("link", links or [0], ids="link{}".format)


@pytest.hookimpl(wrapper=True, trylast=True)
def pytest_runtest_makereport(
    item: pytest.Item,
) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    """In a run that injects faults, the first test that fails or is invalid is the last one."""
    report = yield
    if report.failed and _given_name(item.config) and not _is_dry(item.config):
        item.session.shouldfail = "the first failure ends the run on an existing cluster"
    return report


@pytest.fixture(scope="session")
def own_cluster(pytestconfig: pytest.Config) -> OwnCluster:
    """The existing cluster that the inventory names."""
    cluster = pytestconfig.stash[CLUSTER]
    if wrong := [*probes.mistakes(cluster.inventory.services)]:
        pytest.exit(f"{settings(pytestconfig).inventory}: {first_of(wrong)}", Exit.USAGE)
    milestones.facts |= {"profile": cluster.accel, "clock_rate": f"{lab_time.lab_s(1):g}"}
    milestones.facts["existing"] = (
        cluster.topology.name if isinstance(cluster, ExistingCluster) else ""
    )
    return cluster


@pytest.fixture
def fault_guard(living_cluster: Target, request: pytest.FixtureRequest) -> Iterator[Guard]:
    """Skips each test that would change the cluster, unless the inventory allows its fault."""
    mark, config = request.node.get_closest_marker(MARK), request.config
    if mark is None:
        raise Unsupported("the test is for the lab; suites/smoke is for an existing cluster")
    if not isinstance(living_cluster, ExistingCluster):
        raise Unsupported("the inventory allows no fault; add `services` and `allow`")
    guard = Guard(living_cluster, name=_given_name(config), dry_run=_is_dry(config))
    guard.require_allowed(*mark.args)
    if not _is_dry(config):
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
    fault = aimed(name, own_cluster, guest, request.node.callspec.params.get("link", 0))
    for line in fault_guard.describe(fault) if _is_dry(request.config) else ():
        reporter.say(line)
    fault_guard.require_ready(fault)
    fault_guard.require_confirmed()
    return fault


@pytest.fixture
def restored(fault_guard: Guard, living_cluster: Target, request: pytest.FixtureRequest) -> Target:
    """The cluster as it is, for a test that has passed the guard."""
    del fault_guard
    request.getfixturevalue("allowed_fault")
    return living_cluster


@pytest.fixture
def quorate_observers() -> Observers:
    """Those that work through SSH alone."""
    return observers_of


@pytest.fixture
def inject(cluster: Cluster, trial: Trial, fault_guard: Guard) -> Iterator[Injector]:
    """Injects an allowed fault, after its timer runs on a node."""
    ready, expiry = trial.before_fault, fault_guard.arm
    injector = Injector(cluster.target, cluster.timeline, ready=ready, expiry=expiry)
    yield injector
    injector.close()


@pytest.fixture
def objectives(restored: ExistingCluster, pytestconfig: pytest.Config) -> limits.Objectives:
    """The limits from the cluster's timers, with `--objectives` over them. The run keeps them."""
    file, own = pytestconfig.stash[RUN] / "objectives.yml", settings(pytestconfig).objectives
    restart_s = restored.inventory.restart_s if restored.accel is Acceleration.KVM else None
    found = limits.in_force(own, restored.topology.timers, restart_s)
    YAML(typ="safe", pure=True).dump(found, file)
    return limits.load(restored.accel, file)
