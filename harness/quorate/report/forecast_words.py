"""A forecast, and Pacemaker's actions after a change, as lines for the terminal and the page."""

from collections.abc import Iterator, Sequence

from quorate.site.check.compare import Worse
from quorate.site.forecast.forecast import Forecast
from quorate.site.forecast.transition import Action
from quorate.survival.node_memory import headroom_in_words, in_gib
from quorate.text import named


class Aside(str):
    """A line that a comparison of two forecasts leaves out."""


class Alarm(str):
    """A line that means an outage. A page marks it."""


MOST = 12
"""Names in a line. The JSON form has all."""
FATES = {
    "down": "Down",
    "promoted": "Promoted on",
    "starts": "Starts on",
    "migrates": "Migrates live to",
    "restarts": "Restarts on",
    "stays": "Stays on",
}
FENCING = {
    "watchdog": "Its watchdog counts as its fencing",
    "off": Alarm("Nobody fences it: fencing is off"),
    "no quorum": Alarm("Nobody fences it: the others have no quorum"),
    "maintenance": Alarm("Nobody fences it: the cluster is in maintenance mode"),
    "unknown": "The files do not show its fencing; the rest supposes that it succeeds",
}
ACTIONS = {
    "stops": "Stops on {left}",
    "demoted": "Demoted on {left}",
    "restarts": "Restarts on {after}",
    "moves": "Stops on {left}, and starts on {reached}",
    "migrates": "Migrates live from {left} to {reached}",
    "reloads": "Reloads on {after}",
    "promoted": "Promoted on {reached}",
    "starts": "Starts on {reached}",
}
OUTAGES = {"down", "stops", "demoted", "restarts", "moves"}
"""The fates and actions that interrupt a service."""


def event(forecast: Forecast) -> str:
    """Return the heading of `forecast`, such as "If east loses power now"."""
    nodes = " and ".join(forecast.nodes)
    verb = "go" if len(forecast.nodes) > 1 else "goes"
    return {
        "power": f"If {nodes} loses power now",
        "standby": f"If {nodes} {verb} into standby",
        "quorum": "If the quorum is lost",
    }[forecast.event]


def outcome(forecast: Forecast) -> Iterator[str]:
    """Yield the lines of `forecast`: the fencing, each resource's fate, memory and caveats."""
    yield from _fencing_lines(forecast)
    groups: dict[tuple[str, str], list[str]] = {}
    for fate in sorted(forecast.fates, key=lambda fate: [*FATES].index(fate.what)):
        where = " and ".join(fate.nodes)
        if fate.why and fate.nodes:
            where += f" (no live migration: {fate.why})"
        elif fate.why:
            where = f"({fate.why})"
        groups.setdefault((fate.what, where), []).append(fate.resource)
    for (what, where), names in groups.items():
        line = f"{FATES[what]} {where}: {named(names, MOST)}"
        yield Alarm(line) if what in OUTAGES else line
    if not groups:
        yield Aside("Nothing runs, before or after")
    yield from _memory_lines(forecast)
    yield from map(Alarm, _first_few(forecast.caveats))
    yield from (f"When it boots again: {line}" for line in _first_few(forecast.at_boot))
    if forecast.fails_back:
        yield f"Fails back when it has joined again: {named(forecast.fails_back, MOST)}"


def _memory_lines(forecast: Forecast) -> Iterator[str]:
    """Yield what the guests need on each node that gets one, and what is left there."""
    for node, (needed_mib, room_mib) in forecast.memory_mib.items():
        need = f"Guests on {node} need {in_gib(needed_mib)}"
        if not room_mib:
            yield f"{need}; its memory is not known"
        elif needed_mib > room_mib:
            yield Alarm(f"{need} of {in_gib(room_mib)}: {in_gib(needed_mib - room_mib)} too little")
        else:
            room = forecast.headroom[node]
            line = f"{need} of {in_gib(room_mib)}: {headroom_in_words(room)}"
            yield Alarm(line) if room.left_mib < 0 else Aside(line)


def _first_few(lines: Sequence[str], most: int = 4) -> list[str]:
    """Return the first `most` of `lines`, and then a line that says how many more there are."""
    if len(lines) <= most:
        return list(lines)
    return [*lines[:most], f"{len(lines) - most} more; see the findings"]


def _fencing_lines(forecast: Forecast) -> Iterator[str]:
    """Yield who fences the lost node of `forecast`, or why nobody does, and which writes wait."""
    if forecast.devices:
        yield f"{forecast.fenced_from or 'Another node'} fences it with {named(forecast.devices)}"
    elif forecast.why_unfenced:
        yield Alarm(f"Nobody can fence it: {forecast.why_unfenced}")
    elif forecast.fencing:
        yield FENCING[forecast.fencing]
    if forecast.shares_power:
        yield Alarm("If its BMC has lost power too, the fencing fails, and nothing moves")
    if forecast.held:
        yield f"Writes wait until it is fenced: {named(forecast.held, MOST)}"
    if forecast.paused:
        yield Aside(f"Writes wait until DRBD misses its peer: {named(forecast.paused, MOST)}")


def is_alarm(line: str) -> bool:
    """Return whether a line of a forecast or of a change means an outage."""
    return isinstance(line, Alarm)


def actions(done: Sequence[Action]) -> Iterator[str]:
    """Yield a line for each kind of action in `done`, as "Restarts on east: web"; worst first."""
    groups: dict[tuple[str, str], list[str]] = {}
    for action in sorted(done, key=lambda action: [*ACTIONS].index(action.what)):
        groups.setdefault((action.what, action_title(action)), []).append(action.resource)
    for (what, title), names in groups.items():
        line = f"{title}: {', '.join(names)}"
        yield Alarm(line) if what in OUTAGES else line
    if not groups:
        yield "Nothing stops, restarts or moves"


def action_title(action: Action) -> str:
    """Return what happens to the resource of `action`, as `Restarts on east`."""
    return ACTIONS[action.what].format(
        left=" and ".join(node for node in action.before if node not in action.after),
        reached=" and ".join(node for node in action.after if node not in action.before),
        after=" and ".join(action.after) or "its nodes",
    )


def worsening(worse: Worse) -> Iterator[str]:
    """Yield the lines of a forecast that a change brings, then those that it takes away."""
    yield from new_in_forecast(worse)
    after = _comparable_lines(worse.after)
    yield from (f"Before: {line}" for line in _comparable_lines(worse.before) if line not in after)


def new_in_forecast(worse: Worse) -> list[str]:
    """Return the lines that the forecast of `worse` has only after the change."""
    before = _comparable_lines(worse.before)
    return [line for line in _comparable_lines(worse.after) if line not in before]


def _comparable_lines(forecast: Forecast | None) -> list[str]:
    """Return the lines of `forecast` that count when two forecasts are compared."""
    lines = outcome(forecast) if forecast else ()
    return [line for line in lines if not isinstance(line, Aside)]
