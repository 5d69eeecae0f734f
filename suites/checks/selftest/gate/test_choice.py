"""What a change concerns, and which tests the gate chooses for it."""

import pytest
from quorate.build.sides import sides_of
from quorate.changes.change import BROKEN, load_change
from quorate.gate.choice import Candidate, choose
from quorate.gate.concerns import Concern, Concerns, concerns_of
from quorate.plan.load import load

from suites.checks.selftest.gate.company import company, twin_of

VMS = {"shop": 8, "mail": 4, "dns": 4}


def concerns(change, file=None):
    def read(changes, other=None):
        return load(*filter(None, [other or file]), changes=changes)

    found = concerns_of(sides_of([load_change(str(change))], read))
    return {one.topic: one.guests for one in found.topics}, found.blind


@pytest.mark.parametrize(
    ("change", "topics"),
    [
        ("guests.shop.memory_mib=256", {"memory": ["shop"]}),
        ("nodes.bravo.cpus=2", {"cpu": ["shop"]}),
        ("corosync.token_ms=1000", {"token": [], "rings": []}),
        ("drbd.ko_count=0", {"disks.stalled": []}),
    ],
)
def test_a_setting_of_a_plan_has_its_topics(change, topics):
    assert concerns(change) == (topics, [])


def test_each_setting_of_a_broken_cluster_has_a_topic_and_each_script_is_blind():
    for file in BROKEN.glob("*.yml"):
        assert concerns(file)[1] == (["a script"] if load_change(str(file)).acts else []), file


@pytest.fixture(scope="module")
def today(tmp_path_factory):
    return twin_of(company(tmp_path_factory.mktemp("today") / "files", VMS, node_gib=32))


@pytest.mark.parametrize(
    ("edit", "topics"),
    [
        (("crm.txt", "vm-mail 50:", "vm-mail 5000:"), {"placement": ["mail"]}),
        (("crm.txt", "dns.xml op monitor interval=30s", "dns.xml"), {"monitors.crash": ["dns"]}),
        (("crm.txt", "list=west", "list=west pcmk_delay_base=9"), {"fencing": ["mail"]}),
        (("crm.txt", "enabled=true", "enabled=true shutdown-lock=true"), {"shutdown": []}),
        (("drbd.res", "protocol C", "protocol A"), {"replication.slow": ["shop"]}),
        (("mail.xml", "'none'", "'unsafe'"), {"disks.cache": ["mail"]}),
        (("mail.xml", ">4<", ">6<"), {"memory": ["mail"]}),
    ],
)
def test_an_edit_of_the_files_concerns_its_own_vm_or_node(today, tmp_path, edit, topics):
    edited = twin_of(company(tmp_path / "files", VMS, edit, node_gib=32))
    assert concerns(edited, today) == (topics, [])


CUTS = [
    Candidate(f"cut[{vm}]", 100, is_core=True, guest=vm, node=node, marks=frozenset({"power"}))
    for vm, node in (("a", "east"), ("b", "west"), ("c", "east"))
]
MOVES = [Candidate(f"move[{vm}]", 100, is_core=True, guest=vm, is_usual=vm == "a") for vm in "abc"]
RINGS = [Candidate(name, 100, topics=("rings",)) for name in ("ring[0]", "ring[1]", "plane")]
OWN = [Candidate("own", 100, is_own=True), Candidate("own2", 100, is_own=True, topics=("cpu",))]
TESTS = [*CUTS, *MOVES, *RINGS, *OWN]


def chosen(topics, seconds=9999, blind=()):
    choice = choose(TESTS, Concerns(topics, [*blind]), seconds)
    return [
        " ".join(one.id for one in part) for part in (choice.chosen, choice.late, choice.others)
    ]


def test_each_node_is_cut_once_and_the_core_runs_for_the_concerned_vm():
    first, _, others = chosen([Concern("disks", ["cache"], ["c"])])
    assert first == "cut[c] cut[b] own move[c]"
    assert others == "move[a] ring[0] ring[1] plane own2"


def test_the_best_test_of_a_topic_comes_before_the_rest_of_the_core():
    first, late, _ = chosen([Concern("rings", ["ring1_addr"])], seconds=500)
    assert (first, late) == ("ring[0] cut[a] cut[b] own move[a]", "plane ring[1]")


def test_an_own_test_with_a_topic_runs_for_that_and_for_a_blind_choice():
    assert chosen([Concern("cpu", ["cpus"])])[0].startswith("cut[a] cut[b] own own2")
    assert chosen([], blind=["a script"])[0] == "cut[a] cut[b] own own2 move[a] ring[0]"


def test_the_deciding_tests_and_the_own_are_chosen_however_short_the_time_is():
    assert chosen([], seconds=-1)[0] == "cut[a] cut[b] own"


def test_a_test_that_includes_a_chosen_one_takes_its_place():
    whole = Candidate("return[a]", 200, guest="a", includes=("cut[a]",))
    choice = choose([*TESTS, whole], Concerns([], []), 0, {CUTS[0]: "one fix", whole: "another"})
    assert next(iter(choice.chosen.items())) == (whole, "one fix; another")
    assert (CUTS[0] in choice.chosen, choice.running(CUTS[0])) == (False, whole)
    assert choice.deciding == [whole, CUTS[1]]


def test_a_setting_is_unknown_if_no_test_has_the_fault_that_uses_it():
    rings = Concern("rings", ["ko-count"])
    stall = Concern("disks.stalled", ["ko-count"], needed_by=["ko-count"])
    [row] = choose(TESTS, Concerns([stall, rings], []), 0).untestable
    assert row.name == "topic:disks"
    assert row.text == "no test that stalls a disk fits this cluster: ko-count"


def test_an_own_test_of_a_topic_runs_for_each_of_its_faults():
    own = Candidate("own", 100, is_own=True, topics=("disks",))
    assert own in choose([*CUTS, own], Concerns([Concern("disks.stalled")], []), 999).chosen
