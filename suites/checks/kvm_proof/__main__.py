"""`make kvm-proof`: test the lab on a host with KVM, without hardware virtualization.

An emulated Debian machine is that host. This checkout runs in it.
"""

import argparse
import logging
import shutil
import sys
from pathlib import Path

from quorate.errors import Exit, InputError, LabError
from quorate.lab.capsule import require_root
from quorate.lab.state import State
from quorate.paths import HOME
from quorate.progress import log

from suites.checks.kvm_proof import small_host, whole_lab
from suites.checks.kvm_proof.in_small_host import CHECKS


def main() -> int:
    """Run the proof that the options name. Return its exit status."""
    parser = argparse.ArgumentParser(prog="make kvm-proof ARGS=", description=__doc__)
    which = parser.add_mutually_exclusive_group()
    which.add_argument("--only", choices=CHECKS, action="append", help="run only this check")
    which.add_argument("--whole-lab", action="store_true", help="run a lab there (slow)")
    parser.add_argument("--plan", type=Path, help="for that lab; other words go to `quorate test`")
    options, tests = parser.parse_known_args()
    if (tests or options.plan) and not options.whole_lab:
        parser.error("tests and a plan need --whole-lab")
    state, target = State(HOME / ".lab"), HOME / "reports" / "kvm-proof"
    try:
        require_root()
        state.images.mkdir(parents=True, exist_ok=True)
        shutil.rmtree(target, ignore_errors=True)
        target.mkdir(parents=True)
        log.addHandler(logging.FileHandler(target / "log.txt"))
        log.setLevel(logging.DEBUG)
        if options.whole_lab:
            return whole_lab.prove(state, target, tests, options.plan)
        return small_host.prove(state, target, options.only or [*CHECKS])
    except (InputError, LabError) as error:
        print(f"quorate: {error}", file=sys.stderr)
        return Exit.LAB if isinstance(error, LabError) else Exit.USAGE
    except KeyboardInterrupt:
        return Exit.INTERRUPTED


if __name__ == "__main__":
    sys.exit(main())
