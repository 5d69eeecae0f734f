"""Tells the other nodes of a block that has not ended here, by a node attribute in the CIB.

A block may rely on one of another node: the CIB names a script that each node must have, and DRBD
and Corosync need the same options everywhere. The attribute is gone when the block has succeeded.
"""

from __future__ import annotations

from .edit import Stop
from .machine import output_of
from .node import running_cib

ATTRIBUTE = "quorate-unfinished"


class Progress:
    """The attribute of each node. Without Pacemaker on this node, none is read or written."""

    def __init__(self) -> None:
        self.of_others: dict[str, str] = {}
        """The value of each other node that has one."""
        self._node = self._own = ""
        try:
            cib = running_cib()
            own_name = output_of("crm_node", "--name").strip()
        except (Stop, OSError):
            return
        for node in cib.iterfind("configuration/nodes/node"):
            pair = node.find(f"instance_attributes/nvpair[@name='{ATTRIBUTE}']")
            name, value = node.get("uname", ""), "" if pair is None else pair.get("value", "")
            if name == own_name:
                self._node, self._own = name, value
            elif value:
                self.of_others[name] = value

    def publish(self, value: str) -> None:
        """Give this node's attribute `value`, or remove it for ""."""
        if not self._node or value == self._own:
            return
        command = ["crm_attribute", "--node", self._node, "--name", ATTRIBUTE]
        if value:
            output_of(*command, "--update", value)
        else:
            output_of(*command, "--delete")
            self._remove_empty_set()

    def _remove_empty_set(self) -> None:
        """Remove the set that crm_attribute has added to this node, unless it has other values."""
        path = f"configuration/nodes/node[@uname='{self._node}']/instance_attributes"
        if any(len(values) == 0 for values in running_cib().iterfind(path)):
            output_of("cibadmin", "--delete", "--xpath", f"(/cib/{path}[not(*)])[1]")
