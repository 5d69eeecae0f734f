"""quorate-safe, with captured answers of a healthy cluster, and with one thing wrong in them."""

import ast
import io
import re
import sys
import zipfile
from pathlib import Path

import pytest
from quorate.programs import quorate_safe
from quorate.programs.safe import cli, shell

from suites.checks.selftest.runbook.outputs import drbd_9

CAPTURED = Path(__file__).parents[1] / "captured"
VIEW = (CAPTURED / "view-settled-arbiter.xml").read_text()
CIB = (CAPTURED / "cib-settled-alpha.xml").read_text()
LINKS = (CAPTURED / "cfgtool.txt").read_text()
COROSYNC = LINKS + (CAPTURED / "quorumtool.txt").read_text()
DRBD = (CAPTURED / "drbd-events2.txt").read_text().partition("exists -")[0]
DRBD_9 = (CAPTURED / "drbd-9-events2.txt").read_text()
IDLE = "Controller on arbiter in state S_IDLE: ok"
APART = ("connection:Connected", "connection:StandAlone")


class Answers(dict):
    """By node, and Pacemaker's as "". The check runs on alpha."""

    def change(self, node, pattern, new):
        self[node], count = re.subn(pattern, new, self[node], count=1)
        assert count

    def ask(self, command, node, stdin):
        node = "bravo" if "quorumtool" in command and not node else node
        of_programs = {"crmadmin": self["DC"], "cibadmin": CIB, "corosync-cmapctl": ""}
        return of_programs.get(command.split()[0], self[node])

    def reasons(self, without=""):
        options = cli.read_options(["--without", without] if without else [])
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(cli, "ask", self.ask)
            patch.setattr(shell, "here", lambda: "alpha")
            return cli.reasons(options, is_last=True)


@pytest.fixture
def answers():
    return Answers(
        {"": VIEW, "DC": IDLE}, alpha=COROSYNC + DRBD, bravo=COROSYNC + DRBD, arbiter=COROSYNC
    )


def take_out(answers):
    answers.change("", r'(name="alpha" id="1" online=)"true"(.*running=)"5"', r'\1"false"\2"0"')
    answers.change("bravo", *APART)
    answers.change("bravo", r"(1:\s+)localhost", r"\1disconnected")
    answers.change("bravo", r"(Total votes:\s+)3", r"\g<1>2")
    answers.change("bravo", r" +1 +1 alpha.*\n", "")


def test_the_file_that_people_copy_needs_only_python_3_9():
    with zipfile.ZipFile(io.BytesIO(quorate_safe())) as archive:
        texts = [archive.read(name).decode() for name in archive.namelist() if name.endswith(".py")]
    assert all(ast.parse(text, feature_version=(3, 9)) for text in texts)
    used = re.findall(
        r"(?m)^(?:from|import) (?!quorate\.(?:survival|programs\.safe))(\w+)", "".join(texts)
    )
    assert set(used) <= sys.stdlib_module_names


def test_it_is_the_same_file_each_time():
    assert quorate_safe.__wrapped__() == quorate_safe()


@pytest.mark.parametrize("without", ["", "alpha"])
@pytest.mark.parametrize(
    ("node", "pattern", "new", "reason"),
    [
        ("", 'with_quorum="true"', 'with_quorum="false"', "no quorum"),
        ("", 'stonith-enabled="true"', 'stonith-enabled="false"', "STONITH is off"),
        ("", 'maintenance-mode="false"', 'maintenance-mode="true"', "maintenance mode"),
        ("", 'id="3" online="true"', 'id="3" online="false"', "arbiter: offline"),
        ("", '(id="2" online="true" standby=)"false"', r'\1"true"', "bravo: standby"),
        ("", 'unclean="false"', 'unclean="true"', "alpha is lost, and not fenced"),
        ("", '(Domain" role=)"Started"', r'\1"Stopped"', "web is stopped"),
        ("", '(Domain" role=)"Started"', r'\1"Starting"', "busy with web"),
        ("", '(Domain" .* managed=)"true"', r'\1"false"', "unmanaged"),
        ("", "(?s).*", "usage: crm_mon", "no XML"),
        ("DC", "S_IDLE", "S_TRANSITION_ENGINE", "busy"),
        ("arbiter", r"(2:\s+)connected", r"\1disconnected", "link 0 to node 2 is down"),
        ("bravo", r"(Expected votes:\s+)3", r"\g<1>4", "of 4 votes"),
        ("bravo", "(?s).*", "", "no votes"),
        ("bravo", "disk:UpToDate", "disk:Diskless", "bravo: DRBD shop has disk:Diskless"),
        ("bravo", "suspended:no", "suspended:fencing", "suspended:fencing"),
    ],
)
def test_one_wrong_thing_is_refused(answers, without, node, pattern, new, reason):
    if without:
        take_out(answers)
    assert answers.reasons(without) == []
    answers.change(node, pattern, new)
    [found] = answers.reasons(without)
    assert reason in found


@pytest.mark.parametrize(
    ("node", "pattern", "new"),
    [
        ("bravo", *APART),
        ("bravo", "replication:Established", "replication:SyncSource"),
        ("", "shop-not-on-arbitrator", "drbd-fence-by-handler-shop"),
        ("", '(fence_virt" role=)"Started"', r'\1"Stopped"'),
    ],
)
def test_what_only_an_absent_node_explains_is_refused(answers, node, pattern, new):
    answers.change(node, pattern, new)
    assert len(answers.reasons()) == 1


def test_a_failed_action_is_refused(answers):
    answers[""] = (CAPTURED / "view-failed-promotion.xml").read_text()
    assert "drbd-web_promote_0 has failed on bravo" in " ".join(answers.reasons())


def test_a_node_in_service_is_not_out(answers):
    assert answers.reasons("alpha") == ["alpha is still in service"]
    assert "no node alfa" in answers.reasons("alfa")[0]


@pytest.mark.parametrize(("member", "host"), [("alpha.test", "alpha"), ("alpha", "alpha.test")])
def test_a_host_name_is_found_with_or_without_its_domain(answers, member, host):
    take_out(answers)
    answers.change("", 'name="alpha"( id="1" online)', rf'name="{member}"\1')
    assert answers.reasons(host) == []


def test_a_host_name_of_two_nodes_is_refused(answers):
    answers[""] = VIEW.replace('"alpha"', '"node.east"').replace('"bravo"', '"node.west"')
    assert "no node node;" in answers.reasons("node")[0]


def test_drbd_9_and_a_quorum_device_are_read(answers):
    votes = LINKS + (CAPTURED / "quorumtool-qdevice.txt").read_text()
    answers["bravo"] = votes + DRBD_9.replace("\nchange", "\nexists")
    assert answers.reasons() == []
    answers["bravo"] = votes + DRBD_9.replace("\ncreate", "\nexists")
    assert len(answers.reasons()) == 3


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("quorum:yes", "quorum:no"),
        ("force-io-failures:no", "force-io-failures:yes"),
        ("peer-disk:UpToDate", "peer-disk:Diskless"),
        ("peer-disk:UpToDate", "peer-disk:Outdated"),
    ],
)
def test_a_replica_of_drbd_9_that_cannot_write_is_refused(answers, old, new):
    roles = {"bravo": "Primary", "charlie": "Secondary", "delta": "Secondary"}
    answers["bravo"] = COROSYNC + drbd_9("bravo", roles, clients=["delta"])[0]
    assert answers.reasons() == []
    answers.change("bravo", old, new)
    assert answers.reasons() == [f"bravo: DRBD web has {new}"]


def test_an_absent_node_explains_no_lost_connection_between_the_others(answers):
    take_out(answers)
    answers["arbiter"] += DRBD
    assert answers.reasons("alpha") == ["bravo: DRBD shop has connection:StandAlone"]
