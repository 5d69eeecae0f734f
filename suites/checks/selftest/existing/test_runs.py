"""Runs of pytest with an inventory."""

import pytest
from quorate.errors import Invalid
from quorate.paths import CHECKOUT
from quorate.pytest_plugin import existing
from quorate.target.inventory import FAULTS

from suites.checks.selftest.bad_inputs.conftest import OPTIONS
from suites.checks.selftest.existing.loopback import free_port

pytestmark = pytest.mark.programs
pytest_plugins = ["pytester"]
NAMED = "--cluster-name=quorate"


@pytest.fixture
def run(pytester, nodes, allowing):
    def start(suite, *options, **keys):
        pytester.makeini(f"[pytest]\naddopts = {OPTIONS} -ra -Werror --import-mode=importlib")
        given = f"--inventory={nodes.inventory(**allowing | keys)}", f"--lab-dir={pytester.path}"
        path = CHECKOUT / "suites" / suite
        return pytester.runpytest_inprocess(
            path, "-c", "tox.ini", *given, *options, no_reraise_ctrlc=True
        )

    return start


def test_a_dry_run_passes_the_smoke_tests_and_prints_each_command(run, nodes, pytester):
    result = run("smoke", "--dry-run", NAMED)
    result.assert_outcomes(passed=8, skipped=9)
    commands = ("--move --node bravo", "--update on", "kill -KILL", "counter drop", "action=off")
    for text in (*commands, *(f"{name}: " for name in FAULTS), "--reboot arbiter", "systemd-run"):
        assert text in result.stdout.str()
    page = (pytester.path / "reports/latest/report.html").read_text()
    assert "the existing cluster quorate" in page
    assert "but not all of it was tested" in page
    assert "the fencing of arbiter by fence-arbiter; web on bravo" in page
    assert "reference plan" not in page
    assert nodes.changes == []


def test_faults_need_both_the_list_and_the_name(run, nodes):
    result = run("smoke/test_faults.py", allow=["move"])
    result.assert_outcomes(skipped=9)
    result.stdout.fnmatch_lines_random(["*need --cluster-name*", "*power-cut is not allowed*"])
    assert nodes.changes == []


def test_no_test_of_another_suite_reaches_the_cluster(run, nodes):
    result = run("failover/test_power_cut.py", NAMED)
    assert result.parseoutcomes().keys() == {"skipped"}
    assert nodes.changes == []


def test_a_failed_smoke_test_has_its_fix(run, nodes, pytester):
    nodes.edit("crm_mon", 'maintenance="false"', 'maintenance="true"')
    result = run("smoke/test_cluster.py", "-k", "online")
    result.assert_outcomes(failed=1)
    command = "crm_attribute --node alpha -n maintenance --delete"
    result.stdout.fnmatch_lines([f"*alpha is in maintenance*. Fix: *`{command}`*"])
    assert command in (pytester.path / "reports/latest/report.html").read_text()


def test_a_service_that_is_silent_from_the_start_has_its_cause_and_fix(run, nodes):
    port = free_port()
    (nodes.state / "ip").write_text("1: eth0    inet 127.0.0.1/8 scope host\n")
    (nodes.state / "ss").write_text(f'LISTEN 0 9 [::1]:{port} [::]:* users:(("db",pid=0,fd=3))\n')
    services = {"web": {"probe": f"tcp://127.0.0.1:{port}"}}
    result = run("smoke/test_cluster.py", "-k", "each_service_answers", services=services)
    result.assert_outcomes(failed=1)
    cause, fix = "db listens only at ::1", "Let the server on alpha listen at 127.0.0.1, too."
    result.stdout.fnmatch_lines([f"*web does not answer*{cause}. Fix: *{fix}"])
    assert nodes.changes == []


def test_a_degraded_cluster_fails_the_first_test_which_ends_the_run(run, nodes):
    nodes.edit("drbdsetup", "Connected", "StandAlone")
    result = run("smoke/test_faults.py", NAMED)
    result.assert_outcomes(failed=1)
    result.stdout.fnmatch_lines(["*into a degraded cluster: DRBD shop*", "*first failure ends*"])
    assert (result.ret, nodes.changes) == (1, [])


def test_an_invalid_test_ends_the_run_too_and_is_not_repeated(run, monkeypatch):
    def blind(_):
        raise Invalid("nothing was seen")

    monkeypatch.setattr(existing.Guard, "require_sound", blind)
    result = run("smoke/test_faults.py", NAMED)
    assert (result.parseoutcomes(), result.ret) == ({"errors": 1}, 10)


@pytest.mark.parametrize(
    ("ending", "is_clean"),
    [
        ("pass", True),
        ("pytest.xfail('ACCEPTED: by us')", False),
        ("pytest.xfail('LIMIT: x')", False),
    ],
    ids=["pass", "accepted", "limit"],
)
def test_only_a_kept_promise_spares_the_clean_up_and_covers_its_node(
    run, pytester, monkeypatch, ending, is_clean
):
    noted = []
    monkeypatch.setattr(existing.Guard, "passed", lambda _, cluster: noted.append(cluster))
    suite = pytester.makepyfile(f"""
        import pytest

        @pytest.fixture
        def cluster(own_cluster): return "the cluster"

        @pytest.fixture
        def inject(): ...

        def test_fault(cluster, inject): {ending}
    """)
    assert run(suite, NAMED).ret == 0
    assert noted == (["the cluster"] if is_clean else [])


def test_an_inventory_without_services_is_read_and_gets_no_fault(run, nodes):
    result = run("smoke", "-k", "online or hits_its_node", NAMED, services={}, allow=[])
    assert result.parseoutcomes().keys() == {"passed", "skipped", "deselected"}
    assert nodes.changes == []


@pytest.mark.parametrize(
    ("options", "why"),
    [
        (["--cluster-name=other"], "the inventory leads to the cluster quorate"),
        ([NAMED, "--confirm=1"], "none after a failure"),
    ],
)
def test_wrong_options_are_refused(run, options, why):
    result = run("smoke", *options)
    assert why in result.stderr.str()
    assert result.ret == 2
