"""What a step does to DRBD, by the connections that the kernel has."""

import pytest
from quorate.programs.safe.members import Members
from quorate.programs.safe.replicas import peers_behind, without_replicas
from quorate.site.drbd.fence_peer import wrapper

from suites.checks.selftest.runbook import outputs
from suites.checks.selftest.runbook.outputs import drbd_8, drbd_9
from suites.checks.selftest.runbook.paper import DRBD, colocation, location, pairs, primitive
from suites.checks.selftest.runbook.terminal import paste
from suites.checks.selftest.runbook.test_safe import CAPTURED

pytestmark = pytest.mark.programs
TWO = {"alpha": "Primary", "bravo": "Secondary"}
THREE = TWO | {"charlie": "Secondary"}
SCORES = {"alpha": 10000, "bravo": 1000}
FILES = """<config><common><section name="handlers">
<option name="fence-peer" value="{} --timeout 30"/></section></common></config>"""
BAN, STONITH = (f"/usr/lib/drbd/{name}-fence-peer.sh" for name in ("crm", "stonith_admin"))
DIVERGES = "diverges: the replicas of DRBD web can diverge: "


def with_rings(paper, count, handler=BAN):
    for node in paper.nodes:
        paper.prints(node, "corosync-cfgtool", outputs.links(node, paper.nodes, count))
    paper.prints("", "drbdadm", FILES.format(handler))
    return paper.start()


def test_the_address_of_each_resource_is_read_from_real_output():
    settings = Members(lambda *_: (CAPTURED / "drbd-show.txt").read_text()).drbd_settings
    for name, minor in (("web", 1), ("shop", 2)):
        assert f"minor {minor};" in settings(name, "alpha")
        assert peers_behind(settings(name, "alpha"), {"10.77.1.12": "bravo"}) == ["bravo"]
        assert peers_behind(settings(name, "alpha"), {"10.77.1.11": "alpha"}) == []


def test_only_the_link_with_the_address_in_the_kernel_carries_drbd(two):
    with_rings(two, 2).drbd(link=1, fencing="")
    assert two.harms("cut bravo 0") == []
    assert two.harms("cut bravo 1") == [f"{DIVERGES}it has neither `fencing` nor `quorum`"]
    two.drbd(link=1)
    assert two.harms("cut bravo 1") == []
    two.drbd(link=1, roles=dict.fromkeys(TWO, "Primary"))
    assert two.harms("cut bravo 1") == [f"{DIVERGES}the link is between two primaries"]
    two.drbd(drbd_9, paths=(0, 1))
    assert two.harms("cut bravo 1") == []


def test_a_handler_may_fence_although_corosync_has_another_link(two):
    with_rings(two, 2, STONITH).drbd()
    answer = two.forecast("cut alpha 0")
    assert (answer.fenced, [harm.kind for harm in answer.harms]) == (["bravo"], ["fences"])
    wrapper = two.write("", "wrapper", f"# not stonith_admin\nexec {BAN}\n")
    two.prints("", "drbdadm", FILES.format(wrapper))
    assert "its fence-peer handler is missing on alpha" in two.harms("cut alpha 0")[0]
    wrapper.chmod(0o755)
    assert two.harms("cut alpha 0") == []


@pytest.mark.parametrize(
    ("program", "utils", "why"),
    [
        ("wrapper", "9.34.0", "calls a fence-peer wrapper that is for DRBD 8.4"),
        ("crm-fence-peer.9.sh", "9.22.0", "waits for a fence-peer handler that misreads the CIB"),
        ("missing", "9.34.0", "has no fence-peer handler"),
        ("crm-fence-peer.9.sh", "9.34.0", ""),
    ],
)
def test_the_survivor_is_promoted_only_if_its_handler_works(two, program, utils, why):
    scores = {n: pairs("instance_attributes", n, master_drbd=s) for n, s in SCORES.items()}
    with_primary = colocation("web", "drbd-clone", more='with-rsc-role="Promoted"')
    two.start(DRBD + primitive("web"), with_primary, of_nodes=scores, dc_version="3.0.0")
    two.drbd(drbd_9, fencing="resource-and-stonith")
    for name, text in (("wrapper", wrapper(80)), ("crm-fence-peer.9.sh", "#!/bin/sh\nexit 7\n")):
        two.write("", name, text).chmod(0o755)
    files = two.write("", "files", FILES.format(two.folder / program))
    two.answers("", "drbdadm", {"--version": f"echo DRBDADM_VERSION={utils}", "": f"cat {files}"})
    answer = two.forecast("lose alpha")
    said = [f"DRBD web would not write on bravo: it {why}"] * bool(why)
    assert ([harm.text for harm in answer.harms], "web" in answer.after) == (said, not why)


def test_the_service_that_brings_a_tiebreaker_up_is_not_masked(three):
    three.start(DRBD, location("drbd-clone", "charlie")).drbd(drbd_9, THREE, clients=["charlie"])
    why = "DRBD web is no resource of Pacemaker (a tiebreaker), so it needs drbd.service"
    assert (paste(three, "Prepare", "charlie"), three.changes) == ((1, f"not safe: {why}"), [])
    assert paste(three, "Prepare").status == 0


def test_a_primary_that_is_not_held_writes_until_it_is_fenced(two):
    with_rings(two, 1).drbd(fencing="resource-only")
    why = "with `fencing resource-only`, alpha writes until it is fenced"
    assert two.harms("cut alpha 0") == [DIVERGES + why]


@pytest.mark.parametrize(
    ("form", "roles", "more", "change", "harm"),
    [
        (drbd_8, TWO, {}, ("", ""), ""),
        (drbd_8, TWO, {}, (" disk:UpToDate", " disk:Inconsistent"), "no up-to-date replica"),
        (drbd_8, TWO, {}, ("Connected role:Primary", "StandAlone role:Unknown"), "would diverge"),
        (drbd_9, TWO, {"quorum": "majority"}, ("", ""), "lose its own quorum"),
        (drbd_9, TWO, {"clients": ["bravo"]}, ("", ""), "no up-to-date replica"),
        (drbd_9, THREE, {"clients": ["bravo"]}, ("", ""), ""),
        (drbd_9, THREE, {"quorum": "majority"}, ("", ""), ""),
        (drbd_9, THREE, {"quorum": "all"}, ("", ""), "lose its own quorum"),
        (drbd_9, THREE, {"quorum": "majority", "clients": ["charlie"]}, ("", ""), ""),
    ],
)
def test_what_is_left_without_the_primary(form, roles, more, change, harm):
    """charlie is outside the cluster."""
    members = "".join(f'<node name="{name}" type="member" online="true"/>' for name in TWO)

    def ask(command, node, _):
        if not node:
            return f"<result><nodes>{members}</nodes></result>"
        states, settings = form(node, roles, **more)
        states = states.replace(*change) if node == "bravo" else states
        return settings if "show" in command else states

    found = [each.text for each in without_replicas(Members(ask), "web", ["alpha"])]
    assert [harm in text for text in found] == [True] * bool(harm)
