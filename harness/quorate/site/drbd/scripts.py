"""The scripts that come with drbd-utils, and the hooks that may call them."""

import re

SCRIPTS = "/usr/lib/drbd"
SCRIPT = re.compile(r"\S*/crm-(un)?fence-peer(\.9)?\.sh")
HOOKS = ("unfence-peer", "after-resync-target", "before-resync-target", "before-resync-source")
"""Where people call the script that lifts a ban."""
