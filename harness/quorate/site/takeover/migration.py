"""Why a VM, as it runs now, does not migrate live to another node."""

from quorate.site.read.cib import Resource
from quorate.site.site import Site
from quorate.site.takeover import start_requirements, unmet_requirements


def refusal(site: Site, guest: Resource, target: str) -> str:
    """Return why `target` refuses the running `guest`, or "". It may take it after a restart.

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
    lacks = (
        *unmet_requirements.of_wants(site, guest, wanted, target),
        *unmet_requirements.of_guest(site, guest, live, target),
    )
    if lacks:
        return lacks[0].why
    hypervisors = unmet_requirements.hypervisors(site)
    missing_features = sorted(hypervisors[source].cpu - hypervisors[target].cpu)
    has_host_cpu = live.root.xpath("cpu[@mode='host-passthrough' or @mode='maximum']")
    if not (has_host_cpu and hypervisors[target].cpu and missing_features):
        return ""
    features = ", ".join(missing_features[:4])
    return f"it has the CPU of {source}, and that of {target} lacks {features}"
