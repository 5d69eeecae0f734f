"""A look at the user's own VM when its service is silent.

What the VM shows may be secret. It goes to the lab's folder, and the record gets only our words.
"""

import base64
import re
import shlex
from contextlib import suppress
from pathlib import Path

from quorate.errors import LabError
from quorate.plan.elements import Node
from quorate.plan.plan import GuestPlan
from quorate.record.events import Diagnosed
from quorate.record.timeline import Timeline
from quorate.services.probes import problem_of
from quorate.target.target import Capability, Target
from quorate.target.vm_login import run_in

SCREEN = "virsh -q screenshot {} /run/screen > /dev/null && base64 /run/screen && rm /run/screen"
FAILED = """
states=failed,activating,deactivating  # a unit in a restart loop is never "failed"
units=$(systemctl list-units --state=$states --plain --no-legend | cut -d ' ' -f 1)
for unit in $units; do journalctl -b -q -n 30 -u "$unit"; done
dmesg | grep 'Killed process' | grep -v '(dd)' || true"""
RESTART = "Set `Restart=always` for its unit, with `systemctl edit`."
SIGNS = (
    (
        r"Killed process|oom-kill",
        "the OOM killer in {} killed a program, and the service did not start again",
        f"{RESTART} `OOMScoreAdjust=-900` protects it.",
    ),
    (r"No space left", "a unit in {} failed on the full disk, and did not start again", RESTART),
    (
        r"(?i)(?<!b)(lock|\bpid)\b.*(exists|stale)|(?<!removed )stale (lock|pid)|already running",
        "a lock file from before the fault keeps a unit in {} from starting",
        "Keep that lock file or PID file in /run, which is empty after a boot.",
    ),
)
"""A pattern for the output of `FAILED`, the cause, and the fix.

A failed unit alone is no sign: in the lab, each one fails that needs DNS, LDAP or NFS.
"""
UNSEEN = (
    "Check that it boots without help, that no lock file outlasts a crash, and that its unit has "
    "`Restart=always`."
)


def note_silent_vm(target: Target, timeline: Timeline) -> None:
    """Note a diagnosis on `timeline` if the user's own VM runs, but fails its probe."""
    vm = target.plan.own_vm
    if not vm or Capability.HOST not in target.capabilities or target.gone:
        return
    with suppress(LabError):
        if problem_of(vm) and (seen := save_screen(target, vm)):
            node, files = seen
            log, unread = _log_of(vm)
            if log:
                files.append(target.host.private / "failed-units.txt")
                files[-1].write_text(log)
            known = (sign[1:] for sign in SIGNS if re.search(sign[0], log))
            cause, fix = next(known, ("", UNSEEN))
            fix += f"{unread} See {', '.join(map(str, files))}."
            timeline.note(
                Diagnosed(subject=vm.name, node=node.name, cause=cause.format(vm), fix=fix)
            )


def save_screen(target: Target, vm: GuestPlan) -> tuple[Node, list[Path]] | None:
    """Save the VM's screen and its serial console. Return None if no node shows it."""
    for node in (node for node in target.topology.nodes_of(vm) if not target.is_off(node)):
        with suppress(LabError):
            shot = target.shell.check(node, SCREEN.format(shlex.quote(vm.domain)))
            screen, console = (target.host.private / name for name in ("screen.png", "console.txt"))
            screen.write_bytes(base64.b64decode(shot))
            console.write_bytes(target.host.console_of(node, vm).read_bytes())
            return node, [screen, console]
    return None


def _log_of(vm: GuestPlan) -> tuple[str, str]:
    """Return the log of the failed units in `vm`, and a sentence on why if it was not read."""
    if not vm.login:
        return "", " With `login`, Quorate reads its failed units."
    with suppress(LabError):
        if (answer := run_in(vm, FAILED)).ok:
            return answer.stdout, ""
    return "", " Its failed units were not read, because SSH or sudo failed."
