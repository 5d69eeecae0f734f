"""The complete installation, from machines with Debian and without the stack."""

import pytest
from quorate.build.component import build, load_stack
from quorate.build.settle import verify
from quorate.fixtures.stack.packages import unmet
from quorate.lab.lab import Lab
from quorate.lab.state import State
from quorate.pytest_plugin.settings import settings


@pytest.fixture
def bare(plan, pytestconfig):
    """A separate lab of bare machines, with a repository of the stack's packages in its capsule."""
    options = settings(pytestconfig)
    state = State(options.state.root, f"{options.state.name}-bare")
    lab = Lab(plan, state, wanted_accel=options.accel)
    try:
        lab.open(bare=True)
        lab.boot(keep=False)
        yield lab
        lab.down()
    finally:
        lab.close()


@pytest.mark.slow
@pytest.mark.lab_only
def test_a_bare_debian_becomes_the_cluster(bare):
    """Given machines with Debian and no package of the stack,
    when it is installed by apt, configured and started,
    then the cluster settles, and every guest answers its clients.
    """
    for node in bare.plan.nodes.values():
        assert len(unmet(bare, node)) == len(bare.plan.packages_of(node))

    build(bare, load_stack(bare.plan.stack))
    verify(bare, within=bare.timings.rejoin_patience)
