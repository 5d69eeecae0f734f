"""A change is read strictly, and a running cluster can take each shipped one."""

from pathlib import Path

import pytest
from quorate.build.sides import sides_of
from quorate.changes.change import BROKEN, load_change
from quorate.errors import InputError
from quorate.judge.invariants.catalogue import CATALOGUE
from quorate.plan.load import load

SHIPPED = sorted([*BROKEN.glob("*.yml"), *Path("examples/changes").glob("*.yml")])


@pytest.mark.parametrize("file", SHIPPED, ids=lambda file: file.stem)
def test_each_shipped_change_can_be_laid_over_the_plan(file, plan):
    change, name = load_change(str(file)), file.stem
    assert change.name == name
    assert not sides_of([change], lambda changes, _=None: load(changes=changes)).is_built
    assert load(changes={name: change.plan}) != plan or change.acts
    assert set(change.breaks) <= {invariant.number for invariant in CATALOGUE}


@pytest.mark.parametrize("file", sorted(BROKEN.glob("*.yml")), ids=lambda file: file.stem)
def test_each_broken_cluster_names_the_test_that_finds_it(file):
    change = load_change(file.stem)
    assert Path(change.test[0].partition("::")[0]).exists()


def test_a_change_may_be_one_setting():
    change = load_change("corosync.token_ms=1000")
    assert (change.name, change.plan) == (
        "corosync.token_ms=1000",
        {"corosync": {"token_ms": 1000}},
    )
    with pytest.raises(InputError, match=r"^--change =1: write a key of the plan and its value"):
        load_change("=1")


def test_a_change_may_be_a_file_of_ones_own(tmp_path):
    file = tmp_path / "slow.yml"
    file.write_text("title: slow\ndata_nodes: tc qdisc add dev eth1 root netem delay 1ms\n")
    change = load_change(str(file))
    assert (change.name, change.title, change.plan) == ("slow", "slow", {})
    assert change.data_nodes.startswith("tc qdisc")
