"""A cluster of the test bed for work by hand: `python -m suites.checks.testbed --help`."""

import os
import sys
from argparse import ArgumentParser

from quorate.errors import LabError

from suites.checks.testbed import clusters
from suites.checks.testbed.rack import PRELUDE


def main() -> None:
    """Start a cluster, run a script beside it, or remove it."""
    parser = ArgumentParser(prog="python -m suites.checks.testbed")
    parser.add_argument("action", choices=("up", "sh", "down"))
    parser.add_argument("name", help="of this copy; several can run side by side")
    parser.add_argument("script", nargs="?", default="bash", help="for sh, as 'pcs status'")
    parser.add_argument("--cluster", choices=clusters.CLUSTERS, default="two", help="for up")
    given = parser.parse_args()
    if not given.name.replace("-", "").isalnum():
        parser.error("a name has letters, digits and hyphens")
    rack = clusters.rack_named(given.name)
    if given.action == "up":
        clusters.start(rack, given.cluster, detached=True)
        print(rack.folder / "inventory.yml")
    elif given.action == "sh":
        command = rack.inside("bash", "-c", PRELUDE + given.script)
        os.execvp(command[0], command)
    else:
        rack.remove()


try:
    main()
except LabError as error:
    sys.exit(str(error))
