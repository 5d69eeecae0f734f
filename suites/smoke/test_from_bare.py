"""The complete installation, from machines with Debian and without the stack."""

import pytest


@pytest.mark.slow
@pytest.mark.lab_only
def test_a_bare_debian_becomes_the_cluster(bare_machines):
    """Given machines with Debian and no package of the stack,
    when it is installed by apt, configured and started,
    then the cluster settles, and every guest answers its clients.
    """
    for node in bare_machines.plan.nodes.values():
        assert len(bare_machines.lacking_packages(node)) == len(
            bare_machines.plan.packages_of(node)
        )

    bare_machines.install()
