"""The scheduler decides whether a service runs. This says why it does not."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator
from xml.etree.ElementTree import Element

from quorate.programs.safe.outputs import PROMOTED, options_of, pairs, plain_id, service_in_words
from quorate.programs.safe.scheduler import Simulation

INFINITY = 1000000


def number(score: str) -> int:
    """Return a score or a count of Pacemaker as a number."""
    return int(score.replace("INFINITY", str(INFINITY)))


class Hindrances:
    """Why the scheduler keeps a service from a node: its bans, counts and scores in words."""

    def __init__(self, result: Simulation) -> None:
        self.cib, self.status, self.runs = result.cib, result.status, result.runs
        self.layout, self._scores = result.layout, result.scores

    def why_not(self, service: str, candidates: Collection[str]) -> str:
        """Return what keeps `service` from each of the nodes `candidates`."""
        reasons = (
            self._first_obstacle(service, node, {service})
            or self._obstacle_of_follower(service, node)
            or self._describe_scores(service, node)
            for node in candidates
        )
        return ", and ".join(dict.fromkeys(reasons)) or "no other node is online"

    def _first_obstacle(self, service: str, node: str, seen: set[str]) -> str:
        """Return the first cause that keeps `service`, or what it needs, from `node`; or "".

        `seen` has the services that were followed already.
        """
        if direct := next(self._direct_obstacles(service, node), ""):
            return direct
        name = service.removesuffix(PROMOTED)
        if name != service and node not in self.runs.get(name, ()):
            return self._first_obstacle(name, node, seen | {name})
        for tie in self.layout.ties:
            if tie.follower != service:
                continue
            places, leader = self.runs.get(tie.leader, []), service_in_words(tie.leader)
            if tie.how == "apart" and node in places:
                return (
                    f"{tie.source} keeps {service_in_words(service)} apart from {leader} on {node}"
                )
            lacks_companion = tie.how == "with" and node not in places
            lacks_predecessor = tie.how == "after" and not places
            is_missing = lacks_companion or lacks_predecessor
            if is_missing and tie.leader not in seen:
                seen.add(tie.leader)
                cause = self._first_obstacle(tie.leader, node, seen) or self._describe_scores(
                    tie.leader, node
                )
                return f"{service_in_words(service)} needs {leader} ({tie.source}), but {cause}"
        return next(self._shortages(service, node), "")

    def _direct_obstacles(self, service: str, node: str) -> Iterator[str]:
        """Yield what keeps `service` itself from `node`: the node's state, bans and failures."""
        name, ids = service.removesuffix(PROMOTED), self.layout.around(service)
        for state in self.status.iterfind(f"nodes/node[@name='{node}']"):
            if state.get("online") != "true":
                yield f"{node} is offline"
            unfit = (key for key in ("standby", "maintenance") if state.get(key) == "true")
            yield from (f"{node} is in {key}" for key in unfit)
        for ban in self._bans(service, node):
            if number(ban.get("weight", "0")) <= -INFINITY:
                yield f"{self._describe_ban(ban)} keeps {service_in_words(service)} from {node}"
        for history in self.status.iterfind(f"node_history/node[@name='{node}']/*[@fail-count]"):
            limit = number(history.get("migration-threshold", "1"))
            if plain_id(history) == name and number(history.get("fail-count", "0")) >= limit > 0:
                yield f"{name} has failed on {node}, and was not cleaned up"
        probes = f"status/*[@uname='{node}']//lrm_resource[@id='{name}']/*[@rc-code='5']"
        if self.cib.find(probes) is not None:
            yield f"{name} is not installed on {node}"
        if self.status.find(f"resources//resource[@id='{name}'][@managed='false']") is not None:
            yield f"{name} is unmanaged"
        for resource_id in ids:
            if (
                pairs(self.layout.resources[resource_id]).get("target-role", "").lower()
                == "stopped"
            ):
                yield f"{resource_id} is disabled"

    def _bans(self, service: str, node: str) -> Iterator[Element]:
        """Yield the constraints that the scheduler counts against a service on a node."""
        ids, is_role = self.layout.around(service), service.endswith(PROMOTED)
        for ban in self.status.iterfind(f"bans/ban[@node='{node}']"):
            of_role = "true" in (ban.get("promoted-only"), ban.get("master_only"))
            if ban.get("resource") in ids and (is_role or not of_role):
                yield ban

    def _describe_ban(self, ban: Element) -> str:
        """Return the constraint behind `ban` in words, with the attributes that its rule reads."""
        name = ban.get("id", "")
        constraint = ban
        for location in self.cib.iterfind("configuration/constraints/rsc_location"):
            if any(part.get("id") == name for part in location.iter()):
                constraint = location
                break
        values = self._node_attributes(ban.get("node", ""))
        keys = (expression.get("attribute", "") for expression in constraint.iter("expression"))
        facts = [
            f"{key}={values[key]}" if key in values else f"{key} is not set"
            for key in dict.fromkeys(keys)
            if not key.startswith("#")
        ]
        text = f"the constraint {constraint.get('id')}"
        return f"{text} ({', '.join(facts)})" if facts else text

    def _node_attributes(self, node: str) -> dict[str, str]:
        """Return the attributes of `node` by their names."""
        return pairs(self.status, f"node_attributes/node[@name='{node}']/attribute")

    def _shortages(self, service: str, node: str) -> Iterator[str]:
        """Yield what the node lacks: a promotion score, capacity, or a score above zero."""
        name = service.removesuffix(PROMOTED)
        if name != service:
            if (score := self._node_attributes(node).get(f"master-{name}")) is None:
                yield f"{node} has no promotion score for {name}"
            elif score.startswith("-"):
                yield f"{node} has the promotion score {score} for {name}"
        elif options_of(self.cib).get("placement-strategy", "default") != "default":
            left = re.findall(rf"Remaining: {re.escape(node)} capacity:(.*)", self._scores)
            free = dict(re.findall(r"(\S+)=(-?\d+)", "".join(left)))
            resource = self.layout.resources.get(name, Element(""))
            for key, need in pairs(resource, "utilization/nvpair").items():
                if need.isdigit() and int(need) > int(has := free.get(key, "0")):
                    yield f"{name} needs {key}={need}, and {node} has {has} left"
        for ban in self._bans(service, node):
            weight = f"the score {ban.get('weight')} on {node}"
            yield f"{self._describe_ban(ban)} gives {service_in_words(service)} {weight}"

    def _obstacle_of_follower(self, service: str, node: str) -> str:
        """Return why a service that must run with `service` cannot run on `node`; or "".

        A service stays where those that run with it can stay.
        """
        for tie in self.layout.ties:
            is_held = tie.leader == service and tie.how == "with" and tie.follower in self.runs
            if is_held and (cause := next(self._direct_obstacles(tie.follower, node), "")):
                return f"{service_in_words(tie.follower)} runs with it ({tie.source}), and {cause}"
        return ""

    def _describe_scores(self, service: str, node: str) -> str:
        """Return in words the score of `service` on `node`, and its scores where it runs."""
        name = service.removesuffix(PROMOTED)
        kind = "allocation" if name == service else "promotion"
        pattern = rf"(?m)(?:^| ){re.escape(name)}(?::\d+)? {kind} score on (\S+): (\S+)"
        scores = dict(re.findall(pattern, self._scores))
        if node not in scores:
            return f"no constraint allows {service_in_words(service)} on {node}"
        text = f"{service_in_words(service)} has the score {scores[node]} on {node}"
        for place in self.runs.get(service, ()):
            if place in scores:
                text += f", and {scores[place]} on {place}{self._pinned_by(service, place)}"
        return text

    def _pinned_by(self, service: str, node: str) -> str:
        """Return " by ..." with what holds `service` on `node` against any move; or "".

        That may also hold a service that runs with it.
        """
        together = {service}
        for tie in self.layout.ties:
            if tie.how == "with" and service in (tie.leader, tie.follower):
                together.update((tie.leader, tie.follower))
        ids = {resource_id for member in together for resource_id in self.layout.around(member)}
        for rule in self.cib.iterfind(f"configuration/constraints/rsc_location[@node='{node}']"):
            if rule.get("rsc") in ids and number(rule.get("score", "0")) >= INFINITY:
                return f" by the constraint {rule.get('id')}"
        owners = [self.layout.resources[resource_id] for resource_id in ids]
        for owner in (*owners, *self.cib.iterfind("configuration/rsc_defaults")):
            if pairs(owner).get("resource-stickiness", "").upper().lstrip("+") == "INFINITY":
                return " by resource-stickiness=INFINITY"
        return ""
