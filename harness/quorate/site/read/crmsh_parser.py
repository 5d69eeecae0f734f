"""Runs in the Python of crmsh: turns statements into XML, both as a list in JSON.

`crm configure load` would run each agent that the text names, and give the names to a shell. It
also refuses a whole text for one unknown line. So this calls the parser alone, answers what that
would ask the machine, and lets it start no program. Tried with crmsh 4.4 to 5.1.
"""

import json
import logging
import sys
from types import SimpleNamespace
from typing import Any

from lxml import etree

PACEMAKER_AGENTS = ("ping", "pingd", "controld", "o2cb", "remote", "HealthCPU", "HealthSMART")
OPERATION = "id name interval timeout role on-fail start-delay enabled requires record-pending"
PROGRAM_STARTS = ("subprocess.Popen", "os.system", "os.exec", "os.posix_spawn", "os.fork")


def agent_of(text: str) -> tuple[str, ...] | None:
    """Return the class, provider and type for `text`, such as `IPaddr2`; None if it is invalid."""
    *before, name = text.split(":")
    if before in ([], ["ocf"]):
        usual = "linbit" if name == "drbd" else "heartbeat"
        return "ocf", "pacemaker" if name in PACEMAKER_AGENTS else usual, name
    return None if before[2:] else (before[0], "".join(before[1:]), name)


def _forbid_programs(event: str, _: object) -> None:
    """Raise PermissionError if the audit `event` would start a program."""
    if event in PROGRAM_STARTS:
        raise PermissionError(event)


def _load_parser() -> Any:
    """Import crmsh's module `parse`, with fixed answers for all that it would ask the machine."""
    # crmsh 4 imports distutils. With the one of setuptools, it takes twice as long to start.
    if sys.version_info < (3, 12) and (of_setuptools := sys.modules.get("_distutils_hack")):
        of_setuptools.remove_shim()
    factory = SimpleNamespace(resolve_id_ref=lambda _, name: name, node_id_list=lambda: ["*"])
    modules: dict[str, Any] = sys.modules
    modules["crmsh.cibconfig"] = SimpleNamespace(
        cib_factory=factory,  # up to crmsh 5.0
        cib_factory_instance=lambda: factory,
    )
    from crmsh import utils

    utils.handle_role_for_ocf_1_1 = lambda value, **_: value  # before others import it
    from crmsh import parse

    vars(parse.validator).update(
        resource_roles=lambda: ["Stopped", "Started", "Master", "Slave", "Promoted", "Unpromoted"],
        resource_actions=lambda: ["start", "promote", "demote", "stop"],
        date_ops=lambda: ["lt", "gt", "in_range", "date_spec"],
        expression_types=lambda: ["string", "number", "integer", "version"],
        rsc_order_kinds=lambda: ["Optional", "Mandatory", "Serialize"],
        op_attributes=lambda: [*OPERATION.split(), "description", "interval-origin"],
        node_type_optional=lambda: True,
        class_provider_type=agent_of,
    )
    return parse


def _statement_to_xml(parser: Any, statement: str) -> str:
    """Return the XML that `parser` makes of `statement`, or "" if it does not understand it."""
    try:
        return etree.tostring(parser.parse(statement), encoding="unicode")
    except Exception:  # noqa: BLE001  whatever it is, the statement is named as not understood
        return ""


if __name__ == "__main__":
    logging.disable()
    crmsh = _load_parser()
    sys.addaudithook(_forbid_programs)
    print(json.dumps([_statement_to_xml(crmsh, statement) for statement in json.load(sys.stdin)]))
