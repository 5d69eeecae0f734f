"""Every test starts from the saved cluster; a lab that cannot be put back is said once."""

import pytest
from quorate.build import living as module
from quorate.errors import ClusterError, Invalid, LabError
from quorate.target.target import Unsupported
from quorate.waiting import Timeout


def test_a_test_starts_from_the_checkpoint_unless_nothing_has_happened(living_cluster, request):
    assert request.getfixturevalue("restored") is living_cluster
    assert living_cluster.done == []
    living_cluster.baseline.begin_test()
    assert living_cluster.done == ["restore"]


def test_a_lab_that_can_be_neither_restored_nor_built_is_invalid_once(living_cluster, request):
    living_cluster.baseline.begin_test()
    living_cluster.trouble = LabError("alpha does not come back")
    cause = "the cluster cannot be built: alpha does not come back"
    with pytest.raises(Invalid, match=cause):
        request.getfixturevalue("restored")
    assert (living_cluster.baseline.broken, living_cluster.done) == (cause, ["restore", "build"])


def test_a_lab_that_is_gone_is_invalid_once(living_cluster, request):
    living_cluster.gone = "the lab was ended"
    with pytest.raises(Invalid, match="the lab was ended"):
        request.getfixturevalue("restored")
    assert (living_cluster.baseline.broken, living_cluster.done) == ("the lab was ended", [])


def test_a_cluster_that_cannot_be_put_back_is_left_alone(living_cluster, request):
    """Nobody's own cluster is harmed."""
    living_cluster.capabilities = frozenset()
    with pytest.raises(Unsupported, match="needs baseline; this target offers SSH alone"):
        request.getfixturevalue("restored")
    assert living_cluster.done == []


def test_a_broken_lab_skips_all_further_tests_with_the_cause(living_cluster, request):
    living_cluster.baseline.broken = "it does not settle"
    with pytest.raises(pytest.skip.Exception, match="the lab is broken: it does not settle"):
        request.getfixturevalue("restored")
    assert living_cluster.done == []


def test_a_lab_that_is_down_is_resumed(living_cluster, verified):
    verified(None)
    assert module._try_restore(living_cluster, keep=True)
    assert living_cluster.done == ["resume, keep True", "serving"]


def test_a_lab_that_is_up_is_restored(living_cluster, verified):
    verified(None)
    living_cluster.capsule.up = True
    assert module._try_restore(living_cluster, keep=False)
    assert living_cluster.done == ["attach", "restore", "serving"]


def test_a_checkpoint_of_another_making_is_not_used(living_cluster):
    living_cluster.checkpoint.valid = False
    assert not module._try_restore(living_cluster, keep=False)
    assert living_cluster.done == []


@pytest.mark.parametrize(
    "trouble",
    [
        Timeout("not in 90 s"),
        ClusterError("web runs twice"),
        LabError("the saved alpha does not come back"),
        OSError("no space"),
        LookupError("no card"),
    ],
    ids=lambda trouble: type(trouble).__name__,
)
def test_a_checkpoint_that_comes_back_ill_is_not_trusted(living_cluster, verified, caplog, trouble):
    verified(trouble)
    assert not module._try_restore(living_cluster, keep=False)
    assert f"the checkpoint cannot be restored, building anew: {trouble}" in caplog.text


@pytest.mark.needs("drbd", "watchdog")
def test_a_test_that_needs_what_the_cluster_lacks_is_skipped(living_cluster, request):
    living_cluster.baseline.begin_test()
    with pytest.raises(Unsupported, match="the test needs a watchdog, which this cluster does not"):
        request.getfixturevalue("restored")
    assert living_cluster.done == []
