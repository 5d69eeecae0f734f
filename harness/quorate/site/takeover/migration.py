"""Why a VM, as it runs now, does not migrate live to another node."""

from quorate.site.read.cib import Resource
from quorate.site.site import Site
from quorate.site.takeover import start_requirements, unmet_requirements


def refusal(site: Site, guest: Resource, target: str) -> str:
    """Return why the target refuses a running VM, or "". It may take it after a restart.

    A VM keeps the machine type and the CPU that `q35` and `host-model` meant at its start.
    """
    source, live = start_requirements.running_guests(site).get(guest, ("", None))
    if live is None or target not in site.running or target == source:
        return ""
    wanted = [
        want
        for want in start_requirements.of_guest(live)
        if not start_requirements.is_provided(site, want)
    ]
    missing = (
        *unmet_requirements.of_wants(site, guest, wanted, target),
        *unmet_requirements.of_guest(site, guest, live, target),
    )
    if missing:
        return missing[0].why
    here, there = (unmet_requirements.hypervisors(site)[node].cpu for node in (source, target))
    has_host_cpu = live.root.xpath("cpu[@mode='host-passthrough' or @mode='maximum']")
    lacking = ", ".join(sorted(here - there)[:4]) if has_host_cpu and there else ""
    return lacking and f"it has the CPU of {source}, and that of {target} lacks {lacking}"
