"""A service of your own: etcd, with its JSON API. `etcd.yml` puts it into a guest.

pytest examples/own-service --profile examples/own-service/etcd.yml
"""

from base64 import b64decode, b64encode
from functools import cached_property

import httpx
import quorate as q


@q.add_service
class Etcd(q.GuestService):
    """Each entry is a key."""

    kind = "etcd"
    packages = ("etcd-server",)
    start = """
        url=http://0.0.0.0:2379
        exec etcd --data-dir /var/lib/etcd/lab --log-level error --logger zap \
            --listen-client-urls $url --advertise-client-urls $url
    """
    errors = (httpx.HTTPError,)
    keeps_order = False  # etcd sorts its keys

    @cached_property
    def http(self):
        url = f"http://{self.address}:2379/v3/kv/"
        client = httpx.Client(base_url=url, timeout=self.timeout_s, trust_env=False)
        return self.cleanup.enter_context(client)

    def ask(self, action, **fields):
        request = {name: b64encode(text.encode()).decode() for name, text in fields.items()}
        return self.http.post(action, json=request).raise_for_status().json()

    def read(self):
        self.ask("range", key="any")

    def write(self, entry):
        self.ask("put", key=entry)

    def read_all(self):
        found = self.ask("range", key="\0", range_end="\0").get("kvs", [])
        return [b64decode(one["key"]).decode() for one in found]
