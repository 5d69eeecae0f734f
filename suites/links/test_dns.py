"""The DNS server does not answer. It is often a guest of the same cluster."""

import pytest
from quorate import PowerOff, SilentResolver, nobody_fenced_but
from quorate.suites.monitors import reaction_time

pytestmark = [pytest.mark.one_guest, pytest.mark.network, pytest.mark.minutes]


@pytest.mark.concerns("monitors")
def test_guest_fails_over_without_dns(cluster, guest, inject, outcome):
    """Given nodes whose DNS server drops all queries,
    when the monitors of guests and replicas have run, and then a data node loses power,
    then no monitor has failed, and the guest fails over within the limits of any power cut.
    """
    with inject(*map(SilentResolver, cluster.nodes)):
        cluster.holds(nobody_fenced_but(), throughout=reaction_time(cluster, "guest", "drbd"))
        assert not cluster.status().view.failures
        outcome.verify(PowerOff(cluster.host_of(guest)))
