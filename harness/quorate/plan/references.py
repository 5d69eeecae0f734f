"""Field types of faults: parts of the plan, and words for a shell on a node.

Nodes and guests are serialized as names. Reading looks a name up in the plan, which is passed as
context.

Example:
    FAULT.validate_json(text, context={"plan": plan})
"""

import re
from collections.abc import Mapping
from typing import Annotated

from pydantic import AfterValidator, BeforeValidator, PlainSerializer, ValidationInfo

from quorate.plan import elements
from quorate.plan.plan import NETWORKS, Plan


def _part(value: str, parts: Mapping[str, elements.Named], what: str) -> object:
    if value not in parts:
        raise ValueError(f"the plan has no {what} {value!r}, it has {', '.join(parts)}")
    return parts[value]


def _plan(info: ValidationInfo) -> Plan:
    plan = (info.context or {}).get("plan")
    if not isinstance(plan, Plan):
        raise ValueError("a name can only be read with the plan as context")
    return plan


def _node(value: object, info: ValidationInfo) -> object:
    return _part(value, _plan(info).topology.machines, "node") if isinstance(value, str) else value


def _guest(value: object, info: ValidationInfo) -> object:
    return _part(value, _plan(info).topology.guests, "guest") if isinstance(value, str) else value


def _like(pattern: str, what: str) -> AfterValidator:
    """Return a check of a whole word. `what` tells a person what to write."""

    def check(value: str) -> str:
        if not re.fullmatch(pattern, value):
            raise ValueError(f"found {value!r}, write {what}")
        return value

    return AfterValidator(check)


Node = Annotated[elements.Node, BeforeValidator(_node), PlainSerializer(str)]
Guest = Annotated[elements.Guest, BeforeValidator(_guest), PlainSerializer(str)]
Network = Annotated[str, _like("|".join((*NETWORKS, r"link\d")), f"one of {', '.join(NETWORKS)}")]
Name = Annotated[str, _like(r"\w[\w.@:-]*", "a name of letters, digits and _ . @ : -")]
"""The name of a program, a service or a volume group. A shell does not interpret it."""
AbsolutePath = Annotated[str, _like(r"/[\w./@:-]*", "a path from / on, without blanks")]
"""The path of a file that a shell does not interpret."""
