"""The probes of the user's services: HTTP, a handshake, ping, or a service's read. None writes."""

import asyncio
import shutil
import ssl
import subprocess
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import aclosing, suppress
from datetime import timedelta
from functools import cache

lazy import httpx

from quorate import deadlines
from quorate.errors import InputError
from quorate.plan.elements import Guest
from quorate.plan.lab_elements import GuestPlan
from quorate.plan.probed import WITH_PORT, Probed
from quorate.services import handshakes, mysql_probe
from quorate.services.catalogue import SERVICES, clients_of
from quorate.services.client import ServiceClient
from quorate.services.connection import ENDED, RefusedError, address_of, raise_if_ours, refused
from quorate.services.database import Database, password_from
from quorate.services.http import PATIENCE
from quorate.services.service import Readable
from quorate.waiting import wait_until

PLAIN = ("http", "https", "tcp", "ping")
UNTRUSTED = "its certificate is not trusted for that name; give its CA in SSL_CERT_FILE"
ONLY = "write connect://HOST:PORT"
_trusted = cache(ssl.create_default_context)
"""The certificates of this machine."""


class Probes(Readable):
    """Reads each service as the inventory says, by the guest's name. No answer has a boot id."""

    def __init__(self, services: Mapping[str, Probed], *, verifies: bool = True) -> None:
        self._services = {**services}
        # Neither a proxy nor a redirect leads to another address.
        self._http = httpx.AsyncClient(
            timeout=None, trust_env=False, verify=verifies and _trusted()
        )
        self._clients = {name: _client_for_probe(service) for name, service in services.items()}
        self._reads: dict[ServiceClient, asyncio.Task[str]] = {}

    @classmethod
    def of(cls, vm: GuestPlan) -> Probes:
        """Return the probes for the user's own `vm`. Its certificate is not verified.

        That has a name, and a lab has no DNS.
        """
        mysql_probe.login_at(str(vm.address)).wants_tls = False
        return cls({vm.name: Probed.of(vm)}, verifies=False)

    async def read(self, guest: Guest, connected: Callable[[], None]) -> str:
        """Probe the service of `guest`. Raise RefusedError if it does not serve."""
        del connected
        address_of(guest)
        if problem := await self._problem(guest.name):
            raise refused(guest, problem)
        return ""

    async def aclose(self) -> None:
        """Close all connections, when the open reads have ended."""
        await self._http.aclose()
        for client, read in self._reads.items():
            await read
            client.close()

    async def _problem(self, name: str) -> str:
        """Probe the service `name` with a timeout, and return what is wrong, or ""."""
        try:
            async with deadlines.timeout(PATIENCE):
                return await self._ask(name)
        except (httpx.HTTPError, OSError) as error:
            raise_if_ours(error)
            return UNTRUSTED if "CERTIFICATE_VERIFY" in str(error) else type(error).__name__

    async def _ask(self, name: str) -> str:
        """Probe the service `name` in the way that its URL says; return what is wrong, or ""."""
        service = self._services[name]
        if client := self._clients[name]:  # it takes one request at a time
            if client not in self._reads or self._reads[client].done():
                self._reads[client] = asyncio.create_task(
                    asyncio.to_thread(_problem_of_read, client)
                )
            return await asyncio.shield(self._reads[client])
        if service.url.scheme == "ping":
            return await _ping(service.host)
        if service.url.scheme in WITH_PORT:
            protocol = service.protocol or service.url.scheme
            return await handshakes.problem(protocol, service.host, service.url.port)
        reply = await self._http.get(service.probe)
        return f"answer {reply.status_code}" if reply.is_error else ""


def mistakes(services: Mapping[str, Probed], key: str = "services") -> Iterator[str]:
    """Yield each mistake in the inventory's `services`, such as an unknown kind.

    Ask only when each conftest.py has added its own.
    """
    for name, service in services.items():
        kind = service.url.scheme
        try:
            clients = [
                *filter(None, [_client_for_probe(service)]),
                *clients_of(service.guest(service.write)),
            ]
        except InputError as error:
            yield f"{key}.{name}: {str(error).partition(': ')[2]}"
        else:
            yield from _wrong_password(service, clients, f"{key}.{name}")
        if not (kind in PLAIN or service.url.port) and kind in (
            built_in.kind for built_in in SERVICES
        ):
            yield f"{key}.{name}.probe: {kind} is only written to; write tcp://HOST:PORT"
        if "http" in service.write:
            yield f"{key}.{name}.write: http is only read; leave it out"
        if kind == "ping" and not shutil.which("ping"):
            yield f"{key}.{name}.probe: no ping; type: sudo apt-get install iputils-ping"


def _wrong_password(service: Probed, clients: list[ServiceClient], key: str) -> Iterator[str]:
    """Yield a mistake if the password of `service` cannot be read, or no client needs it."""
    if any(issubclass(client.service, Database) for client in clients):
        try:
            password_from(service.password_file)
        except InputError as error:
            yield f"{key}.{error}" if service.password_file else str(error)
    elif service.password_file:
        fix = "add postgresql, mariadb or mysql to `write`, or remove the key"
        yield f"{key}.password_file: nothing logs in with it; {fix}"


def silent(services: Mapping[str, Probed]) -> list[str]:
    """Probe each service once, and return a sentence for each one that does not answer."""
    sentences = []
    for name, problem in problems(services).items():
        service = services[name]
        reason = _with_hint(service, problem)
        sentences.append(f"{name} does not answer at {service.host} ({reason})")
    return sentences


def _with_hint(service: Probed, problem: str) -> str:
    """Return a problem, with the way out if a sound server may have failed the handshake."""
    if service.protocol and problem in (*handshakes.UNSPOKEN, "TimeoutError"):
        return f"{problem}; if it runs, but greets late or not in plain {service.protocol}, {ONLY}"
    if service.url.scheme == "tcp" and problem == "TimeoutError":
        return f"{problem}; if it runs, but keeps an empty connection open, {ONLY}"
    if service.url.scheme == "tcp" and problem in handshakes.UNSPOKEN:
        return f"{problem}; if it runs, but hangs up on this machine at once, {ONLY}"
    return problem


def problems(services: Mapping[str, Probed]) -> dict[str, str]:
    """Probe each service once, and return what is wrong, by the service's name."""
    guests = [Guest(address=service.host).named(name) for name, service in services.items()]
    return asyncio.run(_problems(Probes(services), guests))


def problem_of(vm: GuestPlan) -> str:
    """Probe the user's own VM once, and return what is wrong, or ""."""
    problem = asyncio.run(_problems(Probes.of(vm), [vm])).get(vm.name, "")
    return _with_hint(Probed.of(vm), problem)


async def _problems(probes: Probes, guests: Iterable[Guest]) -> dict[str, str]:
    """Probe each of `guests` once, and return what is wrong by the guest's name."""
    by_guest = {}
    async with aclosing(probes):
        for guest in guests:
            try:
                await probes.read(guest, lambda: None)
            except RefusedError as error:
                by_guest[guest.name] = str(error)
    return by_guest


def wait_until_answered(services: Mapping[str, Probed], restart_s: int) -> None:
    """Wait for services that have just been started. Raises Timeout."""
    within = timedelta(seconds=restart_s)
    wait_until("each service answers", lambda: not silent(services), within=within)


def warnings(services: Mapping[str, Probed]) -> Iterator[str]:
    """Yield each probe that may do harm."""
    for name, service in services.items():
        if service.url.port == 22:
            why = (
                "after probes of port 22, sshd may drop this machine's logins (PerSourcePenalties)"
            )
            yield f"services.{name}.probe: {why}; write another port, or ping://{service.host}"


def _client_for_probe(service: Probed) -> ServiceClient | None:
    """Return the client that reads `service` if its probe names a packaged one, or None."""
    # Without a port, `mysql` is a service with its login.
    kinds = () if service.url.scheme in PLAIN or service.url.port else (service.url.scheme,)
    return next(iter(clients_of(service.guest(kinds))), None)


def _problem_of_read(client: ServiceClient) -> str:
    """Read once with `client`, and return what is wrong, or ""."""
    try:
        client.read()
    except RefusedError as error:
        return str(error)
    return ""


async def _ping(host: str) -> str:
    """Ping `host` once with ping(8), which needs no root; return the problem, or ""."""
    quiet = subprocess.DEVNULL
    ping = await asyncio.create_subprocess_exec("ping", "-nc1", host, stdout=quiet, stderr=quiet)
    try:
        return ENDED if await ping.wait() else ""
    finally:
        with suppress(ProcessLookupError):
            ping.kill()
        await ping.wait()
