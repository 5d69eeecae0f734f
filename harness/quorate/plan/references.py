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


def _node_or_guest(value: str, parts: Mapping[str, elements.Named], what: str) -> object:
    """Return the node or guest named `value` among `parts`. `what` names its kind in an error."""
    if value not in parts:
        raise ValueError(f"the plan has no {what} {value!r}, it has {', '.join(parts)}")
    return parts[value]


def _plan_in_context(info: ValidationInfo) -> Plan:
    """Return the plan that was passed as the validation's context. Raises ValueError without."""
    plan = (info.context or {}).get("plan")
    if not isinstance(plan, Plan):
        raise ValueError("a name can only be read with the plan as context")
    return plan


def _resolve_node(value: object, info: ValidationInfo) -> object:
    """Return the plan's node if `value` is a name, and else `value` itself."""
    return (
        _node_or_guest(value, _plan_in_context(info).topology.machines, "node")
        if isinstance(value, str)
        else value
    )


def _resolve_guest(value: object, info: ValidationInfo) -> object:
    """Return the plan's guest if `value` is a name, and else `value` itself."""
    return (
        _node_or_guest(value, _plan_in_context(info).topology.guests, "guest")
        if isinstance(value, str)
        else value
    )


def _pattern_validator(pattern: str, what: str) -> AfterValidator:
    """Return a validator that a whole text matches `pattern`. `what` says what to write."""

    def check(value: str) -> str:
        """Return `value` if it matches the pattern, or else raise ValueError."""
        if not re.fullmatch(pattern, value):
            raise ValueError(f"found {value!r}, write {what}")
        return value

    return AfterValidator(check)


Node = Annotated[elements.Node, BeforeValidator(_resolve_node), PlainSerializer(str)]
Guest = Annotated[elements.Guest, BeforeValidator(_resolve_guest), PlainSerializer(str)]
Network = Annotated[
    str, _pattern_validator("|".join((*NETWORKS, r"link\d")), f"one of {', '.join(NETWORKS)}")
]
Name = Annotated[str, _pattern_validator(r"\w[\w.@:-]*", "a name of letters, digits and _ . @ : -")]
"""The name of a program, a service or a volume group. A shell does not interpret it."""
AbsolutePath = Annotated[
    str, _pattern_validator(r"/[\w./@:-]*", "a path from / on, without blanks")
]
"""The path of a file that a shell does not interpret."""
