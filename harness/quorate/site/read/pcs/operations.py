"""The operations of a resource, with those that pcs adds by itself."""

from collections.abc import Sequence

from quorate.site.read import edits
from quorate.site.read.draft import Draft, NotUnderstood, Pairs
from quorate.site.read.pcs.arguments import Arguments, group_settings_by_name, valid_id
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


def add_operation(draft: Draft, resource: Element, name: str, settings: Pairs) -> Element:
    """Add the operation `name` to `resource`, with the id and interval that pcs would give it."""
    interval = settings.get("interval") or ("60s" if name == "monitor" else "0s")
    wanted_id = settings.get("id") or f"{resource.get('id')}-{name}-interval-{interval}"
    attributes = {"id": draft.free_id(wanted_id), "name": valid_id(name), "interval": interval}
    operation = draft.add(draft.child(resource, "operations"), "op", attributes)
    set_operation_settings(draft, operation, settings)
    return operation


def set_operation_settings(draft: Draft, operation: Element, settings: Pairs) -> None:
    """Set `settings` on `operation`. One that is no attribute of <op> becomes a parameter."""
    for name, value in settings.items():
        if name not in ATTRIBUTES:
            draft.update(operation, "instance_attributes", {name: value})
        elif value:
            operation.set(name, value.capitalize() if name == "role" else value)


def parse_operations(
    words: Sequence[str], arguments: Arguments
) -> list[tuple[str, dict[str, str]]]:
    """Return the name and settings of each operation in `words`, which follow `op`."""
    operations = group_settings_by_name(words)
    names = {name for _, settings in operations for name in settings}
    if names - {*ATTRIBUTES, "OCF_CHECK_LEVEL", "depth"} and "force" not in arguments.flags:
        raise NotUnderstood("has a setting after `op` that no operation takes; pcs refuses it")
    return operations


def add_advised(draft: Draft, resource: Element, *, only_monitor: bool) -> None:
    """Add to `resource` what its agent advises for each action that has no operation yet."""
    existing_names = {operation.get("name") for operation in resource.iter("op")}
    agent = resource.get("type", "") if resource.get("class") == "ocf" else ""
    for name, settings in group_settings_by_name(ADVISED.get(agent, "monitor").split()):
        if name not in existing_names and (name == "monitor" or not only_monitor):
            add_operation(draft, resource, name, settings)


def replace_operation(draft: Draft, resource: Element, name: str, settings: Pairs) -> None:
    """Put a new operation in the place of the first one of `resource` with its name and role."""
    role = _normalize_role(settings.get("role", ""))
    named = (operation for operation in resource.iter("op") if operation.get("name") == name)
    old = [operation for operation in named if _normalize_role(operation.get("role", "")) == role]
    if old:
        draft.remove(old[0])
    add_operation(draft, resource, name, settings)


def _normalize_role(word: str) -> str:
    """Return the role `word` in lower case, with today's names for master and slave."""
    return word.lower().replace("master", "promoted").replace("slave", "unpromoted")


def op_add(draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs resource op add`."""
    resource, *words = arguments.words
    [(name, settings)] = parse_operations(words, arguments)
    add_operation(draft, draft.find(resource, ["primitive"]), name, settings)


def op_remove(draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs resource op remove`, which names an operation by its id or by its settings."""
    first, *words = arguments.words
    if not words:
        edits.delete(draft, first)
        return
    [(name, settings)] = group_settings_by_name(words)
    for operation in [*draft.find(first).iter("op")]:
        if all(operation.get(key) == value for key, value in {"name": name, **settings}.items()):
            draft.remove(operation)
