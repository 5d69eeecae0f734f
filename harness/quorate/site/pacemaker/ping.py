"""The timers of the agent `ocf:pacemaker:ping`."""

from quorate.site.read.cib import Resource


def ping_round_s(ping: Resource) -> float:
    """Return how long `ping` waits for targets that do not answer.

    Without `timeout`, the agent waits for one attempt's share of its monitor's timeout.
    """
    hosts, attempts = ping.params["host_list"].text.split(), ping.params["attempts"].number or 3
    stated_s = len(hosts) * attempts * ping.params["timeout"].seconds()
    return stated_s or int(ping.timeout_s("monitor") / 1.1 / attempts)
