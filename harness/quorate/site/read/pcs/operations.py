"""The operations of a resource, with those that pcs adds by itself."""

from collections.abc import Sequence

from quorate.site.read import edits
from quorate.site.read.draft import Draft, NotUnderstood, Pairs
from quorate.site.read.pcs.arguments import Arguments, headed, valid_id
from quorate.site.read.xml import Element

ATTRIBUTES = (
    *("id", "interval", "timeout", "role", "on-fail", "start-delay", "interval-origin"),
    *("enabled", "requires", "record-pending", "description"),
)
ADVISED = {
    "drbd": """start timeout=240 stop timeout=100 promote timeout=90 demote timeout=90
        notify timeout=90 monitor interval=20 timeout=20 role=Unpromoted
        monitor interval=10 timeout=20 role=Promoted""",
    "VirtualDomain": """start timeout=90s stop timeout=90s monitor interval=10s timeout=30s
        migrate_from timeout=60s migrate_to timeout=120s""",
    "Xen": """start timeout=60s stop timeout=40s monitor interval=10s timeout=30s
        migrate_from timeout=120s migrate_to timeout=120s""",
    "Filesystem": "start timeout=60s stop timeout=60s monitor interval=20s timeout=40s",
    "LVM": "start timeout=30s stop timeout=30s monitor interval=10s timeout=30s",
    "LVM-activate": "start timeout=90s stop timeout=90s monitor interval=30s timeout=90s",
    "lvmlockd": "start timeout=90s stop timeout=90s monitor interval=30s timeout=90s",
    "controld": "start timeout=90s stop timeout=100s monitor interval=10s timeout=20s",
    "IPaddr2": "start timeout=20s stop timeout=20s monitor interval=10s timeout=20s",
    "ping": "start timeout=60s stop timeout=20s monitor interval=10s timeout=60s",
}
"""pcs asks the agent for these. No agent is run here, so any other gets only a monitor."""


def add(draft: Draft, resource: Element, name: str, settings: Pairs) -> Element:
    """Add an operation."""
    interval = settings.get("interval") or ("60s" if name == "monitor" else "0s")
    own = settings.get("id") or f"{resource.get('id')}-{name}-interval-{interval}"
    usual = {"id": draft.free_id(own), "name": valid_id(name), "interval": interval}
    operation = draft.add(draft.child(resource, "operations"), "op", usual)
    fill(draft, operation, settings)
    return operation


def fill(draft: Draft, operation: Element, settings: Pairs) -> None:
    """Give an operation more settings."""
    for name, value in settings.items():
        if name not in ATTRIBUTES:
            draft.update(operation, "instance_attributes", {name: value})
        elif value:
            operation.set(name, value.capitalize() if name == "role" else value)


def parsed(words: Sequence[str], given: Arguments) -> list[tuple[str, dict[str, str]]]:
    """Return the operations after `op`, each with its settings."""
    found = headed(words)
    names = {name for _, settings in found for name in settings}
    if names - {*ATTRIBUTES, "OCF_CHECK_LEVEL", "depth"} and "force" not in given.flags:
        raise NotUnderstood("has a setting after `op` that no operation takes; pcs refuses it")
    return found


def add_advised(draft: Draft, resource: Element, *, only_monitor: bool) -> None:
    """Add what the agent advises for each action that has no operation yet."""
    own = {one.get("name") for one in resource.iter("op")}
    agent = resource.get("type", "") if resource.get("class") == "ocf" else ""
    for name, settings in headed(ADVISED.get(agent, "monitor").split()):
        if name not in own and (name == "monitor" or not only_monitor):
            add(draft, resource, name, settings)


def replace(draft: Draft, resource: Element, name: str, settings: Pairs) -> None:
    """Put an operation in the place of the first one with its name and role."""
    role = _role(settings.get("role", ""))
    named = (one for one in resource.iter("op") if one.get("name") == name)
    old = [one for one in named if _role(one.get("role", "")) == role]
    if old:
        draft.remove(old[0])
    add(draft, resource, name, settings)


def _role(word: str) -> str:
    return word.lower().replace("master", "promoted").replace("slave", "unpromoted")


def op_add(draft: Draft, given: Arguments) -> None:
    """`resource op add`."""
    resource, *words = given.words
    [(name, settings)] = parsed(words, given)
    add(draft, draft.find(resource, ["primitive"]), name, settings)


def op_remove(draft: Draft, given: Arguments) -> None:
    """`resource op remove`, by its id or by its settings."""
    first, *words = given.words
    if not words:
        edits.delete(draft, first)
        return
    [(name, settings)] = headed(words)
    for one in [*draft.find(first).iter("op")]:
        if all(one.get(key) == value for key, value in {"name": name, **settings}.items()):
            draft.remove(one)
