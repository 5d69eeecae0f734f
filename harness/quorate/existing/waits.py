"""Waits on an existing cluster. Each ends when Pacemaker can do nothing more."""

from datetime import timedelta

from quorate import lab_time
from quorate.cluster.cluster import Client, Cluster
from quorate.cluster.condition import Condition
from quorate.cluster.outlook import QUIET_S, Hopeless, Outlook
from quorate.cluster.status import ClusterStatus
from quorate.errors import ClusterError
from quorate.existing.diagnosis import firewall_hiding_a_service
from quorate.existing.target import ExistingCluster
from quorate.record.events import OutageObjective

IS_DONE = "crm_resource --wait --timeout=10s"


class WatchedCluster(Cluster):
    """The fixture `cluster` with `--inventory`."""

    target: ExistingCluster

    def wait_until_answered(self, client: Client) -> None:
        """Wait until a service answers. After its start, it may boot for as long as its limit."""
        since_s, name = lab_time.now_s(), client.guest.name
        limits_s = (
            objective.longest_s
            for objective in self.timeline.of(OutageObjective)
            if objective.guest == name
        )
        within = timedelta(seconds=max(limits_s, default=0) + QUIET_S)
        sentence = f"{name} answers {client.probed}"
        answers = Condition(
            sentence, lambda _: client.was_answered(since_s=since_s), of_clients=True
        )
        self.wait_until(answers, within=within)
        client.wait_until_answered(within=within)

    def wait_for_pacemaker(self, *, within: timedelta) -> None:
        """Wait until Pacemaker has nothing left to do, for at most `within`."""
        done = Condition(
            "Pacemaker has nothing left to do",
            lambda _: self.succeeds(self.some_member(), IS_DONE, may_be_down=True),
        )
        self.wait_until(done, within=within)

    def _hopeless(self, condition: Condition, end_s: float) -> Hopeless:
        """Return a function that says why `condition` cannot come true by `end_s`, if it cannot."""
        outlook = Outlook(self.target, self.timeline, condition, end_s=end_s, urgent=True)
        firewall_s = lab_time.now_s() + 2 * QUIET_S

        def why(status: ClusterStatus) -> str | None:
            """Return why the wait is hopeless in `status`, or None."""
            reason = outlook.impossible(status)
            if condition.of_clients and not reason and lab_time.now_s() > firewall_s:
                return firewall_hiding_a_service(self.target, status.view)
            if reason and outlook.stands_still:
                return self._give_up(reason, status)
            return reason

        return why

    def _give_up(self, reason: str, status: ClusterStatus) -> str:
        """Stop waiting for the silent nodes, and return `reason`. Raise ClusterError if all are."""
        if status.reachable:
            return self.target.give_up(reason, status.reachable)
        places = " and ".join(map(self.target.power.located, self.topology.nodes))
        why = f"{reason}: they may have fenced each other; check their power at {places}"
        raise ClusterError(self.target.give_up(why, ()))  # no step of the recovery is to blame
