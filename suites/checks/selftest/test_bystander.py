"""The fixture `bystander` where both guests run on one node."""

from unittest.mock import call, create_autospec

from quorate.judge.limits import load
from quorate.observe.guest_client import GuestClient, NoClient
from quorate.plan.plan import Acceleration


def test_a_neighbour_gets_each_limit_but_those_of_a_spared_guest():
    objectives = load(Acceleration.TCG)
    cut, neighbour = objectives.power_cut, create_autospec(GuestClient, instance=True)

    NoClient(neighbour).require(cut.bystander, objectives.unaffected, cut.hit)
    NoClient(neighbour).wait_until_answered()

    assert neighbour.mock_calls == [
        call.require(cut.hit, from_now=False),
        call.wait_until_answered(within=None),
    ]
