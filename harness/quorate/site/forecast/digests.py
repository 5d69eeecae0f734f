"""Lets the scheduler see which resources run with other parameters than they have now.

It sees that by the digests in their history. A real digest is the best evidence: it also shows a
restart that a maintenance has put off. But a simulated start has none, `quorate collect` masks
them, and a masked password does not fit one.
"""

import json
from collections.abc import Collection

from lxml import etree

from quorate.site.forecast.reloads import can_reload
from quorate.site.read.cib import Resource, score
from quorate.site.read.xml import Element
from quorate.site.secrets import MASK
from quorate.site.site import Site

STARTS = ("start", "monitor", "promote", "migrate_from")
"""Without an interval, the scheduler compares the digest of each with that of the parameters."""
RUNNING = ("0", "8")
"""The exit codes of an agent whose resource is started or promoted."""
WITHOUT_STATE = ("notify", "cancel")
"""The operations whose results do not say whether a resource runs."""
STARTED_WITH = "quorate-started-with"
"""Holds the parameters of a made-up start, as JSON. That stays until a restart or a reload."""
ONLY_RELOAD = {"op-force-restart": " ", "op-restart-digest": "f2317cad3d54cec5d7d7aa7d0bf35cf8"}
"""The attributes of a start for which no parameter needs a restart: Pacemaker's digest of none."""


def note_changes(root: Element, new: Site, old: Site, reloaded: Collection[str]) -> None:
    """Edit the histories in the CIB `root` for a change of the configuration from `old` to `new`.

    The resources `reloaded` have the parameters of `old`, whatever their digests say.
    """
    for history in root.iterfind("status//lrm_resource"):
        name = history.get("id", "").partition(":")[0]
        if name not in new.cib.resources:
            continue
        resource = new.cib.resources[name]
        wanted, former = _parameters(resource), _parameters(old.cib.resources.get(name, resource))
        for start in history.findall(f"lrm_rsc_op[@{STARTED_WITH}]"):
            history.remove(start)
            if name not in reloaded:
                former = json.loads(start.get(STARTED_WITH, ""))
        changed = _changed_names(wanted, former)
        if changed:  # with this digest, crm_simulate would overlook a new password
            etree.strip_attributes(history, "op-secure-digest")
        is_masked = any(MASK in text for text in (*wanted.values(), *former.values()))
        if is_masked or name in reloaded or not _has_real_digests(history):
            _forget_digests(history)
            if changed:
                _outdate(history, former, is_reload=can_reload(old, resource, changed))


def _parameters(resource: Resource) -> dict[str, str]:
    """Return the parameters of `resource`, with those that hold only under a rule."""
    ruled_pairs = enumerate(resource.element.iterfind("instance_attributes[rule]/nvpair"))
    under_rules = {
        f"{number} {pair.get('name')}": pair.get("value", "") for number, pair in ruled_pairs
    }
    return {name: value.text for name, value in resource.params.items()} | under_rules


def _changed_names(new: dict[str, str], old: dict[str, str]) -> set[str]:
    """Return the parameters that differ. One that `quorate collect` has masked may be any."""
    changed = new.keys() ^ old.keys()
    for name in new.keys() & old.keys():
        if new[name] != old[name] and MASK not in new[name] + old[name]:
            changed.add(name)
    return changed


def _has_real_digests(history: Element) -> bool:
    """Return whether `history` has a start, and each has the digest that Pacemaker gave it."""
    digests = {start.get("op-digest", MASK) for start in _starts(history)}
    return bool(digests) and MASK not in digests


def _starts(history: Element) -> list[Element]:
    """Return the results in `history` whose digests decide on a restart."""
    return [
        result
        for result in history.iterfind("lrm_rsc_op[@interval='0']")
        if result.get("operation") in STARTS and result.get("rc-code") in RUNNING
    ]


def _forget_digests(history: Element) -> None:
    """Rewrite the starts in `history` as recurring monitors, whose digests cause no restart."""
    for start in _starts(history):
        code = "8" if start.get("operation") == "promote" else start.get("rc-code", "")
        _rewrite(start, "monitor", interval="1", code=code)


def _outdate(history: Element, parameters: dict[str, str], *, is_reload: bool) -> None:
    """Add a start with earlier `parameters` to `history`, if its resource runs."""
    results = [result for result in history if result.get("operation") not in WITHOUT_STATE]
    if not results:
        return
    last = max(results, key=lambda result: score(result.get("call-id")))
    if last.get("operation") != "monitor" or last.get("rc-code") not in RUNNING:
        return
    call = score(last.get("call-id"))
    values = {"id": "quorate-outdated", "call-id": str(call), "op-status": "0"}
    values |= {"op-digest": "0" * 32, STARTED_WITH: json.dumps(parameters)}
    if is_reload:
        values |= ONLY_RELOAD
    _rewrite(etree.SubElement(history, "lrm_rsc_op", values), "start", interval="0", code="0")
    last.set("call-id", str(call + 1))


def _rewrite(result: Element, operation: str, *, interval: str, code: str) -> None:
    """Turn `result` into that of another `operation`, which has ended as expected."""
    result.attrib.update({"operation": operation, "interval": interval, "rc-code": code})
    result.set("transition-key", f"1:1:{code}:{'0' * 36}")
