"""The few VMs that a twin boots for a change. They are chosen from the files, before it is made."""

import re
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple, Self

from quorate.gate import definitions, parts
from quorate.gate.settings import differing_files, names_in
from quorate.site import tools
from quorate.site.forecast.simulation import present, settle
from quorate.site.pacemaker.node_attributes import has_state
from quorate.site.pacemaker.scheduler_input import prepared
from quorate.site.site import Site
from quorate.site.topology.topology import data_nodes
from quorate.site.twin.memory import most_vms
from quorate.site.twin.names import with_host_names
from quorate.site.twin.notes import Notes
from quorate.site.twin.refusals import Refused, reasons_to_refuse
from quorate.site.twin.workloads import Workload, bootable_workloads


class Vm(NamedTuple):
    """A VM or a service that a twin can boot."""

    home: str
    """The node on which it starts."""
    names: frozenset[str]
    """Its own, and those of its resources and its volume."""
    is_service: bool


@dataclass(frozen=True)
class Lineup:
    """The VMs of one version of a cluster, by their names in a plan."""

    vms: dict[str, Vm] = field(default_factory=dict)
    most: int = 0
    """How many this machine holds."""
    needs_all: bool = False
    """With three data nodes, only a booted VM says on which of them it needs memory."""

    @classmethod
    def of(cls, site: Site) -> Self:
        """Return the VMs of `site`. There are none if it can have no twin; `make` says why."""
        try:
            site = with_host_names(site, Notes())
            if site.failed or any(reasons_to_refuse(site)):
                return cls()
            cold = prepared(site, with_state=False) if has_state(site) else None
            running = (settle(site, cold) if cold else present(site)).running
            vms = {
                workload.name: _vm_of_workload(workload, running)
                for workload in bootable_workloads(site)[0]
            }
            return cls(vms, most_vms(site), len(data_nodes(site)) > 2) if vms else cls()
        except Refused, tools.Failed:
            return cls()

    @property
    def fits(self) -> bool:
        """Whether a twin can boot all VMs."""
        return len(self.vms) <= self.most

    def owners(self, names: Iterable[str]) -> list[str]:
        """Return the VMs to which one of the resource or volume `names` belongs."""
        wanted = {*names}
        return [name for name, vm in self.vms.items() if vm.names & wanted]

    def with_one_on_each_node(self, vms: Collection[str], order: Sequence[str] = ()) -> set[str]:
        """Return `vms`, the first VM in `order` of each node that has none, and all services."""
        booted = {*vms}
        for name in order or self.vms:
            homes = {vm.home for other, vm in self.vms.items() if other in booted}
            is_needed = self.fits and (self.vms[name].is_service or self.needs_all)
            if is_needed or self.vms[name].home not in homes:
                booted.add(name)
        return booted

    def first(self, wanted: Iterable[str]) -> list[str]:
        """Return as many VMs as a twin can boot: one on each node, then `wanted`, then others."""
        order = [name for name in dict.fromkeys([*wanted, *self.vms]) if name in self.vms]
        one_per_node = self.with_one_on_each_node((), order)
        return sorted(order, key=lambda name: name not in one_per_node)[: self.most]


def _vm_of_workload(workload: Workload, running: dict[str, list[str]]) -> Vm:
    """Return the home and the names of `workload`. `running` has the nodes of each resource."""
    members = (workload.owner, *workload.storage, *getattr(workload.service, "members", ()))
    names = {name for member in members for name in (member.id, member.top)}
    names |= {workload.name, workload.domain, workload.volume}
    home = "".join(running.get(workload.owner.id, ())[:1])
    return Vm(home, frozenset(names - {""}), is_service=not workload.domain)


def concerned_vms(
    old: Site, new: Site, lineup: Lineup, *, by_value: bool = True
) -> list[list[str]]:
    """Return, for each like part of a change, its VMs. A part that all VMs share is left out.

    Without `by_value`, changes of the same setting are alike, whatever their values.
    """
    alike: dict[object, list[str]] = {}
    for setting, (was, now) in differing_files(old, new).items():
        values = tuple(now) if by_value else ()
        names = names_in(setting, was + now)
        alike.setdefault((setting.area, setting.name, *values), []).extend(names)
    for edit in definitions.edits(old, new, None):
        if edit.name[1] in definitions.IN_A_TWIN:
            alike.setdefault(edit.like or edit.label, []).append(str(edit.name[0]))
    groups = [vms for names in alike.values() if (vms := lineup.owners(names))]
    moved = (member.id for name in parts.manual_moves(old, new) for member in new.cib.members(name))
    return [
        *([name] for name in lineup.owners(moved)),
        *(vms for vms in groups if len(vms) < len(lineup.vms)),
    ]


def few_vms(sites: Sequence[Site], text: str, *, by_value: bool) -> tuple[list[str], bool]:
    """Return the VMs to boot for the versions in `sites`, and whether a twin of all has more.

    They are those that the change concerns or that `text` names, and one on each node. If this
    machine cannot hold them, one VM stands for all that get the same change.
    """
    lineups = [*map(Lineup.of, sites)]
    old, new = lineups[0], lineups[-1]
    groups = [[name] for name in new.vms if name not in old.vms]
    if old.vms and len(sites) > 1:
        groups += concerned_vms(sites[0], sites[1], new, by_value=by_value)
    groups += ([name] for name in new.owners(re.findall(r"\w[\w-]*", text)))
    all_concerned = {name for vms in groups for name in vms}
    one_of_each_group = {vms[0] for vms in groups}
    for wanted in (all_concerned, one_of_each_group):
        booted = new.with_one_on_each_node(old.with_one_on_each_node(wanted))
        if len(booted) <= new.most:
            break
    else:
        booted = {*new.first(vms[0] for vms in groups)}
    if not (old.vms and new.vms):
        return [], False
    has_others = old.fits and new.fits and not booted >= {*new.vms}
    return sorted(booted), has_others
