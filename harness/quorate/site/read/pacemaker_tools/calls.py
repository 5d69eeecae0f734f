"""What a call of one of Pacemaker's tools does: it asks, acts, or changes the configuration."""

import re
from collections.abc import Callable
from functools import partial

from quorate.site.read.crm_commands import nest_members
from quorate.site.read.draft import Draft, NotUnderstood
from quorate.site.read.pacemaker_tools import attributes, cibadmin, resources
from quorate.site.read.pacemaker_tools.options import Options

CHANGES: dict[str, Callable[[Draft, Options], None]] = {
    **{f"crm_attribute --{verb}": attributes.set_attribute for verb in ("update", "delete")},
    **{f"crm_standby --{verb}": attributes.set_standby for verb in ("update", "delete")},
    **{f"crm_resource --{verb}-parameter": resources.set_parameter for verb in ("set", "delete")},
    **{f"crm_resource --{verb}": resources.move for verb in ("move", "ban")},
    "crm_resource --clear": resources.clear,
    "crm_resource --delete": resources.delete,
    "cibadmin --create": cibadmin.create,
    "cibadmin --modify": cibadmin.modify,
    "cibadmin --replace": cibadmin.replace,
    **{f"cibadmin --{verb}": cibadmin.delete for verb in ("delete", "delete-all")},
}
HARMLESS = re.compile(
    r"|query.*|list.*|get-.*|show-metadata|locate|constraints|stack|why|digests|validate|empty"
    r"|md5-sum.*|bump|cleanup|refresh|wait"
)
ACTS = re.compile(r"fail|restart|force-.*|upgrade")
"""Commands that can disturb a cluster, and leave what is checked as it is."""


def is_harmless(options: Options) -> bool:
    """Return whether a call with `options` only queries, or only lets Pacemaker look again."""
    return bool(HARMLESS.fullmatch(options["command"]) or {"help", "version"} & options.keys())


def change_of(name: str, options: Options) -> Callable[[Draft], None]:
    """Return what the call `name`, such as `cibadmin --delete`, does to a draft.

    Raises:
        NotUnderstood: that cannot be told.
    """
    if options["stray"]:
        raise NotUnderstood("has a word that belongs to no option; put its value in quotes")
    if name not in CHANGES or {"pattern", "promotion", "recursive", "element"} & options.keys():
        raise NotUnderstood("is not read; use the output of `cibadmin -Q`")
    return partial(_apply_call, name, options)


def _apply_call(name: str, options: Options, draft: Draft) -> None:
    """Change `draft` as the call `name` with `options` changes a CIB."""
    nest_members(draft)
    CHANGES[name](draft, options)
