"""The state at the beginning is stored for one checkpoint and one version of the code."""

import pytest
from quorate.cluster import node_state
from quorate.cluster.node_state import NodeState
from quorate.observe import beginning

from suites.checks.selftest.lab_files import save_checkpoint

STATE = NodeState(elements={"web": "1"}, files={"/etc/drbd.conf": "2"}, traces=("file /core",))


@pytest.fixture
def states(lab):
    """What is stored, of the checkpoint that is there."""
    save_checkpoint(lab, "one")
    states = dict.fromkeys(lab.plan.nodes, STATE)
    beginning.store(lab, states)
    return states


def stored(lab):
    return lab.state.folder / "beginning.json"


def test_what_is_stored_is_loaded_again(lab, states):
    assert beginning.load(lab) == states
    assert [file.name for file in lab.state.folder.glob("beginning*")] == ["beginning.json"]


def test_nothing_is_loaded_where_nothing_is_stored(lab):
    assert beginning.load(lab) is None


def test_without_a_checkpoint_nothing_is_stored(lab):
    beginning.store(lab, dict.fromkeys(lab.plan.nodes, STATE))
    assert not stored(lab).exists()


@pytest.mark.usefixtures("states")
def test_that_of_a_checkpoint_that_is_gone_is_ignored(lab):
    lab.checkpoint.discard()
    assert beginning.load(lab) is None


@pytest.mark.usefixtures("states")
def test_that_of_other_code_is_ignored(lab, tmp_path, monkeypatch):
    (tmp_path / "changed.py").write_text("QUERY = 'another one'")
    monkeypatch.setattr(node_state, "__file__", str(tmp_path / "changed.py"))
    assert beginning.load(lab) is None


def test_that_of_other_nodes_is_ignored(lab):
    save_checkpoint(lab, "one")
    beginning.store(lab, {"alpha": STATE, "charlie": STATE})
    assert beginning.load(lab) is None


@pytest.mark.usefixtures("states")
@pytest.mark.parametrize(
    "damage",
    [
        lambda text: text[: len(text) // 2],
        lambda _: b"",
        lambda _: b"\xff\xfe",
        lambda _: b"[]",
        lambda text: text.replace(b'"elements"', b'"parts"'),
        lambda text: text.replace(b'"checkpoint"', b'"point"'),
    ],
)
def test_a_damaged_file_is_ignored(lab, damage):
    stored(lab).write_bytes(damage(stored(lab).read_bytes()))
    assert beginning.load(lab) is None


def test_a_folder_that_takes_no_file_costs_only_time(lab, states):
    stored(lab).unlink()
    stored(lab).with_suffix(".part").mkdir()
    beginning.store(lab, states)
    assert beginning.load(lab) is None
