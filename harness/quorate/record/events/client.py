"""Observations of the guests' clients."""

import zlib
from typing import Literal

from pydantic import Field

from quorate.record.events.base import Event, Part

TIMEOUT_S = 2.0
"""The usual timeout of a write."""


class Terms(Part):
    """What a service promises, and how its clients use it. The defaults are those of a ledger."""

    timeout_s: float = Field(default=TIMEOUT_S, gt=0)
    period_s: float = Field(default=0.0, ge=0)
    """Time between two requests of a client; 0 if the plan's timings say it."""
    keeps_order: bool = True
    may_duplicate: bool = False

    @property
    def patience(self) -> float:
        """The factor by which this service's clients wait longer than usual.

        It covers the wait for an answer, and that between two requests.
        """
        return max(TIMEOUT_S, self.timeout_s, self.period_s) / TIMEOUT_S


class Read(Event):
    """One read of a guest's page, sent at `at_s`."""

    kind: Literal["http_sample"] = "http_sample"
    guest: str
    connected_s: float | None
    answered_s: float | None
    """When the guest's own answer was complete. None after an error, a timeout, or an answer of
    another machine."""
    boot: str = ""
    """The guest's boot id, from its page."""
    problem: str | None = None


class ReadHeld(Event):
    """No read at `at_s`, because too many earlier ones were open."""

    kind: Literal["http_held"] = "http_held"
    guest: str


class ServiceRead(Event):
    """One read of a service other than the guest's page, sent at `at_s`."""

    kind: Literal["service_read"] = "service_read"
    service: str
    """As `guest.kind`, for example `office.dns`."""
    ended_s: float
    problem: str | None = None
    """None if the right answer came."""


class ServiceRemark(Event):
    """What else a service's client found at the end, such as the state of a file that was open."""

    kind: Literal["service_remark"] = "service_remark"
    service: str
    text: str


class IcmpSample(Event):
    """One ICMP echo request, sent at `at_s`."""

    kind: Literal["icmp_sample"] = "icmp_sample"
    guest: str
    answered_s: float | None


class Write(Event):
    """One numbered write to a store, sent at `at_s`."""

    kind: Literal["write"] = "write"
    store: str
    number: int = Field(ge=1)
    ended_s: float
    """When the attempt ended, with or without success."""
    acknowledged_s: float | None
    """None when the store refused the write or did not answer, or the connection broke."""
    held: int | None = None
    """Number of entries that the store reported when it acknowledged this one."""
    problem: str | None = None


class StoreRead(Event):
    """The content of a store at the end of the test, in the store's order."""

    kind: Literal["store_read"] = "store_read"
    store: str
    found: tuple[str, ...]


class StoreUnread(Event):
    """A store did not return its content at the end, though this machine could send requests."""

    kind: Literal["store_unread"] = "store_unread"
    store: str
    problem: str


ClientEvent = (
    Read | ReadHeld | ServiceRead | ServiceRemark | IcmpSample | Write | StoreRead | StoreUnread
)


def entry(run: str, store: str, number: int) -> str:
    """Return the text of one write, unique to its trial, store and number.

    A checksum follows, so that a damaged entry is not taken for another one.

    Example:
        entry("3f2a", "web.redis", 7) == "3f2a web.redis 7 5c1b9a03"
    """
    text = f"{run} {store} {number}"
    return f"{text} {zlib.crc32(text.encode()):08x}"
