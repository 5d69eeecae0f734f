"""The services that a plan can name, and those of each guest."""

import inspect
import re
from datetime import timedelta
from pkgutil import resolve_name

from quorate.errors import InputError
from quorate.plan.consistency import PACKAGE
from quorate.plan.elements import Guest
from quorate.plan.plan import SERVICE_NAME, Plan
from quorate.services.client import ServiceClient
from quorate.services.file import File
from quorate.services.guest_service import GuestService
from quorate.services.http import Http
from quorate.services.redis import Redis
from quorate.services.service import Readable, Service, Store

READ: type[Readable] = Http
"""The page that every guest serves. It tells which guest answers, and which boot of it."""
STORES: tuple[type[Store], ...] = (Redis, File)
SERVICES: tuple[type[Service], ...] = (READ, *STORES)
"""The built-in services. They need no more than the small image."""
PACKAGED = {
    "dns": "quorate.services.dns:Dns",
    "ftp": "quorate.services.ftp:Ftp",
    "mail": "quorate.services.mail:Mail",
    "mariadb": "quorate.services.mariadb:Mariadb",
    "mysql": "quorate.services.mariadb:Mysql",
    "postgresql": "quorate.services.postgresql:Postgresql",
    "smb": "quorate.services.smb:Smb",
}
"""Each is imported only when a plan names it, since its client library takes time to load."""
Writer = Store | ServiceClient
_added: dict[str, type[GuestService]] = {}


def add_service[S: type[GuestService]](service: S) -> S:
    """Let plans name a service of your own. It replaces a packaged one of the same kind.

    Example:
        @add_service
        class Etcd(GuestService): ...

    Raises:
        InputError: the class is incomplete. The message says what to write.
    """
    if mistake := _mistake(service):
        raise InputError(f"add_service({getattr(service, '__name__', service)}): {mistake}")
    _added[service.kind] = service
    return service


def _mistake(service: object) -> str:
    """Return what is wrong with the user's class `service`, or ""."""
    if not (inspect.isclass(service) and issubclass(service, GuestService)):
        return "give a subclass of GuestService"
    unset = [name for name in ("kind", "start") if not getattr(service, name, "")]
    if lacking := [*unset, *sorted(service.__abstractmethods__)]:
        return f"define {', '.join(lacking)}"
    if not re.fullmatch(SERVICE_NAME, service.kind) or service.kind in _built_in_kinds():
        taken = ", ".join(_built_in_kinds())
        return f"kind: write small letters, digits and dashes, and none of {taken}"
    if not all(map(PACKAGE.fullmatch, service.packages)):
        return 'packages: write names of Debian packages, as ("etcd-server",)'
    if not all(path.startswith("/") for path in service.files):
        return "files: write absolute paths"
    times: tuple[object, ...] = (service.period, service.timeout)
    if not all(isinstance(time, timedelta) and time > timedelta() for time in times):
        return "period, timeout: write a timedelta above 0"
    return ""


def _built_in_kinds() -> list[str]:
    """Return the names of the services that the small image has."""
    return [service.kind for service in SERVICES]


def packaged_of(guest: Guest) -> list[type[GuestService]]:
    """Return the services of a guest that are not built in.

    Raises:
        InputError: the plan names an unknown service.
    """
    known = sorted({*_built_in_kinds(), *PACKAGED, *_added})
    for kind in guest.services:
        if kind not in known:
            raise InputError(
                f"guests.{guest}.services: no service {kind!r}; write one of {', '.join(known)}, "
                "or run pytest with a conftest.py that calls quorate.add_service"
            )
    kinds = (kind for kind in guest.services if kind not in _built_in_kinds())
    return [_added.get(kind) or resolve_name(PACKAGED[kind]) for kind in kinds]


def packaged_in(plan: Plan) -> list[type[GuestService]]:
    """Return the packaged services of all the lab's VMs in `plan`, each once, sorted by kind."""
    vms = (guest for guest in plan.guests.values() if guest.kind == "vm" and not guest.image)
    services = {service for guest in vms for service in packaged_of(guest)}
    return sorted(services, key=lambda service: service.kind)


def clients_of(guest: Guest) -> list[ServiceClient]:
    """Return a new client for each packaged service of a guest."""
    return [ServiceClient(service, guest) for service in packaged_of(guest)]


def stores_of(guest: Guest) -> list[Writer]:
    """Return a new writer for each service of a guest, but for its page."""
    return [*(store(guest) for store in STORES if store.kind in guest.services), *clients_of(guest)]
