"""A list in redis, which runs with `appendfsync always`."""

import re
from datetime import timedelta

lazy import redis
lazy from redis.backoff import NoBackoff
lazy from redis.retry import Retry

from quorate import lab_time
from quorate.services.connection import RefusedError, raise_if_ours
from quorate.services.service import Store

KEY = "ledger"
READING = timedelta(seconds=2)
"""Time-out of one attempt to read the list."""


class Redis(Store):
    """Appends each entry to a list."""

    kind, port, part = "redis", 6379, "etc/redis/redis.conf"

    def write(self, entry: str) -> int:
        """Append `entry` to the list in redis, and return the list's new length.

        redis's own client is not used. It sends greetings first, and each may take as long as the
        write, so that the time of sending would not be known.
        """
        words = [word.encode() for word in ("RPUSH", KEY, entry)]
        message = b"*3\r\n" + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in words)
        return int(self._connection.ask(message, re.compile(rb":(\d+)\r\n"))[1])

    def read_all(self) -> list[str]:
        """Return all entries of the list in redis."""
        patience_s = lab_time.machine_s(READING)
        client: redis.Redis = redis.Redis(
            host=self._address,
            port=self.port,
            socket_timeout=patience_s,
            socket_connect_timeout=patience_s,
            retry=Retry(NoBackoff(), 0),
            decode_responses=True,
        )
        try:
            return [str(entry) for entry in client.lrange(KEY, 0, -1)]
        except redis.RedisError as error:
            raise_if_ours(error)
            raise RefusedError(type(error).__name__) from None
        finally:
            client.close()
