"""DNS: Knot answers queries, and syncs a dynamic update (RFC 2136) to its journal."""

import socket
from datetime import timedelta
from uuid import uuid4

from dns import exception, message, query, rcode, update, zone

from quorate import deadlines
from quorate.services.guest_service import GREETING, GuestService, expect

ZONE = "quorate.test."
RESEND = timedelta(seconds=0.1)
"""With 30 % loss each way, 15 attempts in a row fail for one request in 24,000."""
CONFIGURATION = f"""\
server:
    listen: 0.0.0.0@53
    user: knot:knot
    rundir: /run/knot
    udp-workers: 1
    tcp-workers: 1
    background-workers: 1
log:
  - target: stderr
    any: warning
acl:
  - id: lab
    address: 0.0.0.0/0
    action: [update, transfer]
zone:
  - domain: {ZONE}
    file: /var/lib/knot/lab.zone
    acl: lab
    zonefile-sync: 1h
"""
RECORDS = f"""\
$TTL 60
@ SOA ns.invalid. hostmaster 1 3600 600 86400 60
@ NS ns.invalid.
greeting TXT {GREETING}
"""
START = """
install -d -o knot /run/knot
cp /etc/knot/knot.conf /run/knot/
[ "$QUORATE_SYNC" = yes ] || echo '    journal-content: none' >> /run/knot/knot.conf
exec knotd --config /run/knot/knot.conf
"""


class Dns(GuestService):
    """Each entry is a TXT record with a name of its own."""

    kind, packages = "dns", ("knot",)
    files = {"/etc/knot/knot.conf": CONFIGURATION, "/var/lib/knot/lab.zone": RECORDS}
    setup = "chown -R knot: /var/lib/knot"
    start = START
    errors = (exception.DNSException, EOFError)
    timeout = timedelta(seconds=2)
    port = 53
    keeps_order = False

    def read(self) -> None:
        """Query a record."""
        reply = self._ask(message.make_query(f"greeting.{ZONE}", "TXT"))
        expect([str(text) for texts in reply.answer for text in texts], [f'"{GREETING}"'])

    def write(self, entry: str) -> None:
        """Add a record by a dynamic update."""
        change = update.UpdateMessage(ZONE)
        change.add(uuid4().hex, 60, "TXT", f'"{entry}"')
        self._ask(change)

    def read_all(self) -> list[str]:
        """Transfer the zone."""
        copy = zone.Zone(ZONE)
        query.inbound_xfr(self.address, copy, port=self.port, timeout=self.timeout_s)
        records = copy.iterate_rdatas("TXT")
        return [str(text).strip('"') for name, _, text in records if str(name) != "greeting"]

    def _ask(self, request: message.Message) -> message.Message:
        """Send `request` until an answer comes. An update that arrives twice counts once."""
        family, kind, _, _, server = socket.getaddrinfo(
            self.address, self.port, type=socket.SOCK_DGRAM
        )[0]
        with socket.socket(family, kind) as udp:
            udp.connect(server)
            for _ in range(round(self.timeout / RESEND)):
                udp.send(request.to_wire())
                if deadlines.readable(udp, RESEND):
                    reply = message.from_wire(udp.recv(65535))
                    if request.is_response(reply):  # else it is a late one to an earlier request
                        expect(rcode.to_text(reply.rcode()), "NOERROR")
                        return reply
        raise TimeoutError
