"""The lab's wrapper of DRBD's fence-peer handler, for the nodes of any cluster."""

from functools import cache

from jinja2 import Environment, StrictUndefined

from quorate.paths import FIXTURES

TEMPLATE = FIXTURES / "stack" / "templates" / "fence-peer.sh.j2"


@cache
def wrapper(timeout_s: int) -> str:
    """Return the text of the fence-peer wrapper. A promotion waits for it at most `timeout_s`."""
    template = Environment(undefined=StrictUndefined).from_string(TEMPLATE.read_text("utf-8"))
    plan = {"drbd": {"fence_peer_timeout_s": timeout_s}}
    return str(template.render(plan=plan, timings={"agent_scale": 1}, any_cluster=True))
