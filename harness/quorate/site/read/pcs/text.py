"""The output of `pcs config`, and of each command that prints a part of it.

The layout changed with pcs 0.10.7 (defaults), 0.11.3 (resources) and 0.11.6 (constraints). No line
of one layout means something else in another, so the version need not be known.
"""

import re
from collections.abc import Callable
from functools import partial

from quorate.site.read.draft import Draft
from quorate.site.read.pcs import text_cluster as cluster
from quorate.site.read.pcs.lines import Line, Section, parse_lines
from quorate.site.read.pcs.text_constraints import ConstraintsSection
from quorate.site.read.pcs.text_resources import Resources
from quorate.site.read.source import Place, Remark, Source

HEADINGS: dict[str, Callable[[Draft], Section]] = {
    "Cluster Name": Section,
    "Corosync Nodes": partial(cluster.Nodes, of_corosync=True),
    "Pacemaker Nodes": partial(cluster.Nodes, of_corosync=False),
    "Resources": Resources,
    "Stonith Devices": Resources,
    "Fencing Levels": cluster.Levels,
    **{
        f"{kind}{sets} Constraints": partial(ConstraintsSection, kind.lower().removesuffix("ing"))
        for kind in ("Location", "Order", "Ordering", "Colocation", "Ticket")
        for sets in ("", " Set")
    },
    "Alerts": cluster.Alerts,
    "Resources Defaults": partial(cluster.OptionsSection, "rsc_defaults"),
    "Operations Defaults": partial(cluster.OptionsSection, "op_defaults"),
    "Cluster Properties": partial(cluster.OptionsSection, "crm_config"),
    "Node Attributes": partial(cluster.NodeValues, "instance_attributes"),
    "Node Utilization": partial(cluster.NodeValues, "utilization"),
    "Tags": cluster.Tags,
    "Quorum": cluster.CorosyncSection,
}
IMPLIED = {
    "Resources": r"Resource: \S+ +\(class=|(Group|Clone|Master|Bundle): ",
    "Fencing Levels": r"Target( \(\w+\))?: ",
    "Resources Defaults": r"Meta Attrs: (rsc.(defaults|options)|build-resource-defaults)[^=]*$",
    "Operations Defaults": r"Meta Attrs: op.(defaults|options)[^=]*$",
    "Quorum": r"(Options|Device):$|Transport: ",
}
"""The first lines of the parts that pcs prints without a heading."""
AT_FIRST = {
    "Fencing Levels": r"Node: ",
    "Resources Defaults": r"Meta Attrs: |resource-stickiness|migration-threshold",
}
"""Such lines that mean something else within a section."""
SHOWS = {
    "Resources": "resources",
    "Stonith Devices": "devices",
    "Cluster Properties": "properties",
    **{heading: "constraints" for heading in HEADINGS if heading.startswith(("Order", "Coloc"))},
}
NOTHING = re.compile(
    r"No [\w ]+ (set|defined|configured)|(Deprecation )?Warning: |UID/GID:|Cluster UUID:",
    re.IGNORECASE,
)


def read(source: Source, draft: Draft) -> None:
    """Add to `draft` all that the output of pcs in `source` shows."""
    heading, section, seen = "", Section(draft), set()
    for line in parse_lines(source.text):
        if NOTHING.match(line.text):
            continue
        is_heading = line.label in HEADINGS and not line.rest.startswith("'")
        if new_heading := line.label if is_heading else _implied_heading(line, heading):
            heading, section = new_heading, HEADINGS[new_heading](draft)
            seen.add(new_heading)
        label = f"this line of `{heading}`" if heading else "this line"
        with draft.reading(Place(source.name, line.number), label):
            if not is_heading or (line.rest and not heading.startswith("Cluster")):
                section.read(line._replace(text=line.rest, label="") if is_heading else line)
    _note_extent(draft, seen)


def _implied_heading(line: Line, heading: str) -> str:
    """Return the heading of a part that begins with `line` though pcs prints none, or else ""."""
    first_lines = list(IMPLIED.items())
    if not heading:
        first_lines += AT_FIRST.items()
    for name, pattern in first_lines:
        if re.match(pattern, line.text):
            in_alert = heading == "Alerts" and name == "Quorum" and line.indent > 0
            return "" if in_alert or HEADINGS[name] is HEADINGS.get(heading) else name
    return ""


def _note_extent(draft: Draft, seen: set[str]) -> None:
    """Note in `draft` which parts of the configuration the headings in `seen` show in full.

    Since 0.11.6, pcs leaves out empty sections. But each running cluster has properties.
    """
    draft.shown |= {SHOWS[heading] for heading in seen if heading in SHOWS}
    if "Cluster Properties" in seen and seen & {"Cluster Name", "Pacemaker Nodes"}:
        if seen & {"Resources", "Pacemaker Nodes"}:
            draft.shown.update(SHOWS.values())
    elif "Cluster Name" in seen and not draft.by_id and not draft.membership.changes:
        cut = "the output of pcs ends before its resources; save it again, or `pcs cluster cib`"
        draft.problems.append(Remark(draft.place, cut))
    if "Corosync Nodes" in seen:
        draft.membership.is_change = False
