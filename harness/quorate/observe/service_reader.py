"""The reader of one packaged service: one request after the other, at the service's own period."""

import threading

from quorate import lab_time
from quorate.errors import ClusterError
from quorate.observe.guest_client import GuestClient
from quorate.observe.pace import next_due_s
from quorate.record.events.client import ServiceRead, ServiceRemark
from quorate.services.client import ServiceClient
from quorate.services.connection import RefusedError
from quorate.services.guest_service import GuestService


class ServiceReader:
    """Reads a service during a test. A second client keeps something open through the fault."""

    def __init__(self, service: type[GuestService], guest: GuestClient) -> None:
        self._guest = guest
        self._reading = ServiceClient(service, guest.guest)
        self._resting = ServiceClient(service, guest.guest)
        self._is_open = False
        self.name = self._reading.name
        self.terms = service.terms()

    def read_until(self, end: threading.Event) -> None:
        """Read the service again and again, and note each result, until `end` is set."""
        try:
            while not end.is_set():
                self._guest.note_service(self._read_once())
                now_s = lab_time.now_s()
                due_s = next_due_s(now_s, self._reading.service.period)
                lab_time.wait(end.wait, due_s - now_s)
        finally:
            self._reading.close()

    def keep_open(self) -> None:
        """Open a second client of the service, whose connection or file stays open in the test.

        Raises:
            ClusterError: the server does not allow that.
        """
        try:
            self._resting.keep_open()
        except RefusedError as error:
            raise ClusterError(f"{self.name} refuses a second client: {error}") from None
        self._is_open = True

    def remark(self) -> ServiceRemark | None:
        """Close the second client, and return what became of what it kept open, if known."""
        try:
            text = self._resting.remark() if self._is_open else ""
        except RefusedError as error:
            text = f"what was open could not be checked ({error})"
        finally:
            self._resting.close()
        return ServiceRemark(service=self.name, text=text) if text else None

    def _read_once(self) -> ServiceRead:
        """Read the service once, and return the times and any problem as an event."""
        sent_s, problem = lab_time.now_s(), None
        try:
            self._reading.read()
        except RefusedError as error:
            problem = str(error)
        return ServiceRead(
            at_s=sent_s, service=self.name, ended_s=lab_time.now_s(), problem=problem
        )
