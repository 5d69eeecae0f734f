"""The ICMP probe: echo requests to each guest, fifty times a second around the first fault."""

import os
import socket
import struct
import threading
from collections.abc import Iterable
from datetime import timedelta

from quorate import deadlines, lab_time
from quorate.errors import LabError
from quorate.observe.observer import Observer, observer_thread, wait_while_observed
from quorate.observe.pace import PROBE_PERIOD, next_due_s
from quorate.plan.elements import Guest
from quorate.record.events import FaultInjecting, IcmpSample
from quorate.record.observers import ECHOES
from quorate.record.timeline import Timeline
from quorate.services.connection import raise_if_ours

PERIOD = PROBE_PERIOD / 5
"""From the moment in which a fault is prepared until it is injected. Otherwise the plan's period
applies, because each echo wakes a guest, and an emulated node is soon busy with that."""
PATIENCE = timedelta(seconds=1)
"""Time-out of one request. A later answer does not count: the client has asked again."""
FIRST_ANSWER = timedelta(seconds=60)
REQUEST, REPLY = 8, 0
HEADER = struct.Struct("!BBHHH")
"""RFC 792: type, code, checksum, identifier, sequence number."""


class IcmpProbe(Observer):
    """Sends echo requests to all guests, in one thread, from `start` until `stop`."""

    name, watching = ECHOES.name, ECHOES.limits

    def __init__(self, guests: Iterable[Guest], timeline: Timeline, *, usual: timedelta) -> None:
        """`usual` is the period except around the first fault."""
        self._usual = usual
        self._prepared = False
        self._guests = {str(guest.address): guest.name for guest in guests}
        self._silent = set(self._guests.values())
        self._timeline = timeline
        self._asked: dict[tuple[str, int], float] = {}
        self._end = threading.Event()
        self._thread = observer_thread(self.name, self._ask_and_close, timeline)
        self._identity = os.getpid() & 0xFFFF

    def start(self) -> None:
        """Begin to send echo requests, and return when each guest has answered once."""
        try:
            self._socket = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP)
        except OSError as error:
            raise LabError(f"{self.name}: no raw socket ({error.strerror}); run as root") from None
        self._socket.setblocking(False)
        self._thread.start()
        wait_while_observed(
            "each guest answers pings",
            lambda: f"silent: {', '.join(sorted(self._silent))}",
            lambda _: not self._silent,
            timeline=self._timeline,
            within=FIRST_ANSWER,
            every=PERIOD,
        )

    def before_fault(self) -> None:
        """Send echo requests more often, so that they show when the outage begins."""
        self._prepared = True

    def stop(self) -> None:
        """Stop sending echo requests. May be called again."""
        self._end.set()
        if self._thread.is_alive():
            self._thread.join()

    def _ask_and_close(self) -> None:
        """Send echo requests until the probe is stopped, and then close the socket."""
        with self._socket:
            self._ask_repeatedly()

    def _ask_repeatedly(self) -> None:
        """Send an echo request to each guest in each period, and note what becomes of it."""
        due_s, number = lab_time.now_s(), 0
        while not self._end.is_set():
            number = (number + 1) & 0xFFFF
            for address in self._guests:
                self._send_request(address, number)
            self._give_up()
            near = self._prepared and not self._timeline.knows(FaultInjecting)
            period = PERIOD if near else self._usual
            due_s = next_due_s(max(due_s, lab_time.now_s()), period)  # never a burst
            self._receive_replies(until_s=due_s)
        self._give_up(at_once=True)

    def _send_request(self, address: str, number: int) -> None:
        """Send the echo request `number` to `address`, and remember when."""
        self._asked[address, number] = lab_time.now_s()
        try:
            self._socket.sendto(echo_request(self._identity, number), (address, 0))
        except OSError as error:  # no route to that guest: a request without an answer
            raise_if_ours(error)

    def _receive_replies(self, *, until_s: float) -> None:
        """Note each echo reply that arrives before `until_s`."""
        while (left_s := until_s - lab_time.now_s()) > 0:
            if not deadlines.readable(self._socket, left_s):
                return
            packet, (address, _) = self._socket.recvfrom(256)
            received_s = lab_time.now_s()
            number = reply_to(packet, self._identity)
            asked_s = self._asked.pop((address, number), None) if number is not None else None
            if asked_s is not None:
                self._note_sample(address, asked_s, received_s)

    def _give_up(self, *, at_once: bool = False) -> None:
        """Note the requests older than `PATIENCE` as unanswered; with `at_once`, all open ones."""
        late_s = lab_time.now_s() - (0 if at_once else PATIENCE.total_seconds())
        for address, number in [key for key, asked_s in self._asked.items() if asked_s <= late_s]:
            self._note_sample(address, self._asked.pop((address, number)), None)

    def _note_sample(self, address: str, asked_s: float, received_s: float | None) -> None:
        """Note one echo request to `address`. `received_s` is None if no reply came."""
        guest = self._guests[address]
        self._timeline.note(IcmpSample(at_s=asked_s, guest=guest, answered_s=received_s))
        if received_s is not None:
            self._silent.discard(guest)


def echo_request(identity: int, number: int) -> bytes:
    """Return an echo request."""
    blank = HEADER.pack(REQUEST, 0, 0, identity, number)
    return HEADER.pack(REQUEST, 0, _checksum(blank), identity, number)


def reply_to(packet: bytes, identity: int) -> int | None:
    """Return the number of the request that an IP packet answers, or None if it answers none."""
    start = (packet[0] & 0xF) * 4
    if len(packet) < start + HEADER.size:
        return None
    kind, _, _, whose, number = HEADER.unpack_from(packet, start)
    return int(number) if (kind, whose) == (REPLY, identity) else None


def _checksum(data: bytes) -> int:
    """Return the checksum of RFC 1071 for an even number of bytes."""
    total: int = sum(struct.unpack(f"!{len(data) // 2}H", data))
    total = (total >> 16) + (total & 0xFFFF)
    return ~(total + (total >> 16)) & 0xFFFF
