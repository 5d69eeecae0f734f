"""States at one moment: surveys, Pacemaker's view, configuration, leftovers, compared copies."""

from typing import Literal

from pydantic import Field

from quorate.record.events.base import Event, Moment, Part
from quorate.record.status import NodeStatus, Pacemaker


class NodeSurvey(Event):
    """A node's answer to the survey."""

    kind: Literal["node_survey"] = "node_survey"
    node: str
    status: NodeStatus


class ClusterView(Event):
    """The state of the cluster, reported by Pacemaker on a quorate node."""

    kind: Literal["cluster_view"] = "cluster_view"
    node: str
    view: Pacemaker


class Configuration(Event):
    """A node's configuration at the beginning or at the end of a test."""

    kind: Literal["configuration"] = "configuration"
    moment: Moment
    node: str
    elements: dict[str, str]
    """Digest of each configuration element of its CIB, by the element's id."""
    files: dict[str, str]
    """Digest of each other configuration file of the cluster, by its path."""


class Traces(Event):
    """Possible leftovers on a node: rules, load generators, fill files, fail counts, core dumps."""

    kind: Literal["traces"] = "traces"
    moment: Moment
    node: str
    found: tuple[str, ...]


class Versions(Event):
    """What runs on a node at the beginning of a test."""

    kind: Literal["versions"] = "versions"
    node: str
    found: dict[str, str]
    """The version by the name of a package; `linux` is the kernel, `drbd` its module."""


class OneSided(Part):
    """The pages of a disk that have changed in only one of its copies since the checkpoint."""

    pages: int = Field(gt=0)
    first: int = Field(ge=0)
    """The offset of the first one, in bytes."""
    unchanged_on: str
    """The node that has the old content of that page."""


class CopiesCompared(Event):
    """A comparison of both copies of each guest's disk, bit by bit."""

    kind: Literal["copies_compared"] = "copies_compared"
    differ: dict[str, int | None]
    """By guest: offset in bytes of the first difference, or None when the copies are equal."""
    one_sided: dict[str, OneSided] = Field(default_factory=dict)
    """By guest; looked for only in the user's own VM, whose copies may also differ without harm."""
    harmless: tuple[str, ...] = ()
    """The own VMs whose copies differ only in swap, for a moment, or as before. Since format 10."""


StateEvent = NodeSurvey | ClusterView | Configuration | Traces | Versions | CopiesCompared
