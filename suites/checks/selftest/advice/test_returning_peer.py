"""Whenever the handler of `a` begins and looks: it goes on if `b` is out, and only then."""

from contextlib import closing
from itertools import combinations_with_replacement, product

import pytest
from lxml import etree
from quorate.site.drbd.fence_peer import wrapper

from suites.checks.selftest.advice.handlers import TIMEOUT_S
from suites.checks.selftest.advice.pair import DOWN, LOST, ONLINE, Pair
from suites.checks.selftest.site.test_wrappers import RELEASED

pytestmark = pytest.mark.programs
WRAPPER = wrapper(TIMEOUT_S)
COROSYNC_ONLY = DOWN | {"in_ccm": "true"}
AS_TIME = {"true": "1800000000", "online": "1800000001", "false": "0", "offline": "0"}
LIFE = {
    # Its node_state, and the last operation on its replica with the result.
    "dead, and not missed yet": (ONLINE, "start 0"),
    "missed": (LOST, "start 0"),
    "back before its fencing": (LOST | {"in_ccm": "true"}, "start 0"),
    "fenced": (DOWN, ""),
    "Corosync is back": (COROSYNC_ONLY, ""),
    "Pacemaker joins": (DOWN | {"in_ccm": "true", "crmd": "online", "join": "pending"}, ""),
    "Pacemaker stays down": (COROSYNC_ONLY, ""),
    "Pacemaker is started": (ONLINE, "monitor 7"),
    "Pacemaker is stopped": (COROSYNC_ONLY, "stop 0"),
}
STAGES = list(LIFE)
FENCED_AT = STAGES.index("fenced")
EVENT = (
    '<fence_event action="{}" target="b" client="pacemaker-controld.7" origin="a" status="{}"'
    ' delegate="a" completed="2027-01-05 07:51:40Z"/>\n'
)


def record(pair, state, operation, *, pacemaker=3, replica="disk"):
    tree = etree.parse(pair.cib)
    [node] = tree.xpath("//node_state[@uname='b']")
    node.attrib.update({k: AS_TIME.get(v, v) if pacemaker == 3 else v for k, v in state.items()})
    etree.strip_elements(node, "lrm")
    if operation:
        name, code = operation.split()
        last = f'<lrm_rsc_op id="{replica}_last_0" operation="{name}" rc-code="{code}"/>'
        other = '<lrm_rsc_op id="shop_last_0" operation="stop" rc-code="0"/>'
        both = f'<lrm_resource id="{replica}">{last}</lrm_resource>'
        both += f'<lrm_resource id="shop">{other}</lrm_resource>'
        node.append(etree.fromstring(f"<lrm><lrm_resources>{both}</lrm_resources></lrm>"))
    tree.write(pair.cib)


def remember(pair, *events):
    lines = "".join(EVENT.format(*event.split()) for event in events)
    (pair.cib.parent / "history-of-b").write_text(f'<list name="fencing history">\n{lines}</list>')


def reach(pair, stage, pacemaker=3):
    """The history has an earlier fencing all along, which must not count."""
    record(pair, *LIFE[stage], pacemaker=pacemaker)
    remember(pair, "reboot success")
    silent = pair.a.folder / "silent"
    silent.touch()
    if stage in ("Pacemaker joins", "Pacemaker is started"):
        silent.unlink()


def call(pair, role):
    pair.a.primary = role == "primary"
    pair.lose_link(pair.b)
    return pair.lose_link(pair.a) or pair.call(pair.a)


@pytest.fixture
def pair(tmp_path):
    with closing(Pair(tmp_path, WRAPPER, primaries=1)) as made:
        yield made


def orders():
    moments = combinations_with_replacement(STAGES, 2)
    for (begins, looks), role, pacemaker in product(moments, ("primary", "promotion"), (2, 3)):
        is_quick = (begins, role, pacemaker) in (
            (STAGES[0], "primary", 3),
            (looks, "promotion", 2),
        )
        yield pytest.param(
            begins, looks, role, pacemaker, marks=() if is_quick else pytest.mark.slow
        )


@pytest.mark.parametrize(("begins", "looks", "role", "pacemaker"), list(orders()))
def test_it_goes_on_once_the_peer_was_fenced(pair, begins, looks, role, pacemaker):
    reach(pair, begins, pacemaker)
    handler = pair.run(call(pair, role), until="sleep 2")
    assert bool(pair.writers) == (STAGES.index(begins) >= FENCED_AT)
    reach(pair, looks, pacemaker)
    pair.run(handler, steps=4)
    is_out = STAGES.index(looks) >= FENCED_AT
    assert (pair.writers, pair.is_banned(pair.b)) == ({"a"} if is_out else set(), is_out)


def test_the_wrapper_of_0_8_0_holds_the_survivor(tmp_path):
    with closing(Pair(tmp_path, (RELEASED / "0.8.0.txt").read_text(), primaries=1)) as pair:
        reach(pair, "Pacemaker stays down")
        assert pair.run(call(pair, "primary"), steps=3).status is None


@pytest.mark.parametrize("stage", STAGES)
def test_without_quorum_it_holds_whatever_it_knows_of_the_peer(pair, stage):
    reach(pair, "missed")
    handler = pair.run(call(pair, "primary"), until="sleep 2")
    pair.a.quorate = False
    reach(pair, stage)
    assert pair.run(handler, steps=4).status is None
    assert not pair.is_banned(pair.b)


@pytest.mark.parametrize(
    ("operation", "history", "is_out"),
    [
        pytest.param("stop 0", [], True, id="stopped in order"),
        pytest.param("monitor 7", [], True, id="never ran"),
        pytest.param("stop 1", ["reboot success"], False, id="failed to stop"),
        pytest.param("promote 0", ["reboot success"], False, id="primary in maintenance mode"),
        pytest.param("start 0", ["reboot success"], False, id="secondary in maintenance mode"),
        pytest.param("monitor 8", ["reboot success"], False, id="found running"),
        pytest.param("", [], False, id="not seen since the cluster's start"),
        pytest.param("", ["reboot failed", "off pending"], False, id="fencing is not confirmed"),
        pytest.param("", ["on success", "off failed"], False, id="unfenced"),
        pytest.param("", ["reboot failed", "off success"], True, id="confirmed by hand"),
    ],
)
def test_a_peer_without_pacemaker_is_out_if_its_replica_is_down(pair, operation, history, is_out):
    record(pair, COROSYNC_ONLY, operation)
    remember(pair, *history)
    assert pair.run(call(pair, "promotion"), steps=2).status == (7 if is_out else None)


def test_the_operations_of_a_numbered_instance_count(pair):
    record(pair, COROSYNC_ONLY, "promote 0", replica="disk:1")
    remember(pair, "reboot success")
    assert pair.run(call(pair, "promotion"), steps=2).status is None


@pytest.mark.parametrize("at", ["start", "sleep 2", "ban"])
def test_a_primary_outlasts_a_cib_that_does_not_answer(pair, at):
    reach(pair, "fenced" if at == "ban" else "missed")
    handler = pair.run(call(pair, "primary"), until=at)
    (pair.a.folder / "no-cib").touch()
    assert pair.run(handler, steps=3).status is None
    (pair.a.folder / "no-cib").unlink()
    reach(pair, "fenced")
    assert pair.run(handler).status == 7


def test_a_promotion_is_refused_at_once_without_a_cib(pair):
    (pair.a.folder / "no-cib").touch()
    assert pair.run(call(pair, "promotion"), steps=1).status == 1
