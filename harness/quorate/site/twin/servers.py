"""The real agents of a service on the nodes: its addresses, its web server, its database."""

from collections.abc import Iterator

from quorate.plan.plan import Plan
from quorate.plan.twin import SERVERS, Page
from quorate.site.twin.agents import Agent, agents_of_storage, with_own_params
from quorate.site.twin.notes import Notes
from quorate.site.twin.services import Service, kind_of
from quorate.site.twin.workloads import Workload

ADDRESS = "ocf:heartbeat:IPaddr2"
PACKAGES = ("apache2-bin", "nginx")
"""Both for any service, so that one image serves most twins."""


def page_of(workload: Workload, service: Service) -> Page:
    """Return the settings of the web page by which the lab's clients see that `service` is up.

    Without a web server, the page is up while the service's last part is.
    """
    if service.web:
        return Page.model_validate({"server": kind_of(service.web)})
    if workload.database:
        return Page(needs=f"{workload.disk.pgdata(workload.name)}/postmaster.pid")
    if workload.owner in (service.first("address"), *workload.storage):
        return Page(needs=workload.disk.records(workload.name) if workload.storage else "")
    return Page(needs=f"/run/lab-{workload.name}.state")


def agents_of(
    workload: Workload, service: Service, plan: Plan, notes: Notes
) -> Iterator[tuple[str, Agent]]:
    """Yield the id and the twin's agent for each resource of `service` that the lab really runs."""
    name, page = workload.name, page_of(workload, service)
    ip = str(plan.guests[name].address)
    params = {"ip": ip, "cidr_netmask": str(plan.networks["lan"].prefixlen)}
    if address := service.first("address"):
        notes.replaced.add("Service addresses are those of the lab", f"{ip} for {address.id}")
        yield address.id, with_own_params(address, ADDRESS, params, notes)
    else:
        notes.replaced.add("An address is added, so that clients reach the service", name)
        yield workload.added, (ADDRESS, params)
    yield from agents_of_storage(workload, plan, notes)
    for server, agent in (
        (service.web, _web_server_agent(name, page.server, ip)),
        (workload.database, _database_agent(workload)),
    ):
        if server:
            notes.replaced.add(
                "These servers are real, but have the lab's configuration and data", server.id
            )
            yield server.id, with_own_params(server, *agent, notes)
    if not service.web:
        notes.replaced.add("A web page of the lab answers while the service runs", name)
    if page.needs.endswith(".state"):
        last = workload.owner
        notes.replaced.add(
            "Pacemaker's Dummy, which does nothing, stands in for", f"{last.id} ({last.type})"
        )
        yield last.id, ("ocf:pacemaker:Dummy", {"state": page.needs})
    if not workload.storage:
        notes.left_out.add(
            "No test writes to these services, since the cluster moves no storage with them", name
        )


def _web_server_agent(name: str, server: str, ip: str) -> Agent:
    """Return the agent of Apache or nginx. Each depth of its monitor reads the lab's page."""
    url, params = f"http://{Page.local(ip)}/", {"configfile": f"{SERVERS}/{name}/{server}.conf"}
    if server == "apache":
        params |= {"httpd": "/usr/sbin/apache2", "envfiles": f"{SERVERS}/envvars"}
        params |= {"statusurl": url, "testregex": "boot", "testurl": url, "testregex10": "boot"}
    else:
        params |= {"httpd": "/usr/sbin/nginx", "external_monitor30_cmd": "/bin/true"}
        params |= {"status10url": url, "status10regex": "boot"}
        params |= {"test20url": url, "test20regex": "boot"}
    return f"ocf:heartbeat:{server}", params


def _database_agent(workload: Workload) -> Agent:
    """Return PostgreSQL's agent with the lab's paths for `workload`."""
    return "ocf:heartbeat:pgsql", {
        "pgctl": f"{SERVERS}/postgresql.bin/pg_ctl",
        "psql": f"{SERVERS}/postgresql.bin/psql",
        "pgdata": workload.disk.pgdata(workload.name),
        "config": f"{SERVERS}/{workload.name}/postgresql.conf",
        "socketdir": f"/run/postgresql-{workload.name}",
    }
