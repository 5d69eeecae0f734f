"""The lines of a block beside its edits: what it finds out first, and what it restarts."""

import re
import shlex
from collections.abc import Iterator, Sequence

from quorate.programs.quorate_edit.drbd import is_for_kernel
from quorate.programs.quorate_edit.edit import Edit
from quorate.site.drbd import installed_wrappers

FRAME = """\
( set -euo pipefail
./quorate-edit begin {label}
{script}
./quorate-edit end {label}
)"""
REACTION = "# Then: "
"""Stands before each thing that Pacemaker does after a line."""
WAIT = "crm_resource --wait"
ALL_DRBD_LOADED = "./quorate-edit require loaded all-drbd"
OOM_SCORE = """\
for unit in corosync pacemaker; do
  score=$(systemctl show --value -p OOMScoreAdjust "$unit")
  pids=$(ps -e -o pid= -o unit= | awk -v unit="$unit.service" '$2 == unit { print $1 }')
  for pid in $pids; do
    choom -n "$score" -p "$pid" > /dev/null || [ ! -e "/proc/$pid" ]
  done
done"""
"""A daemon that runs would keep its score until its next start."""
RESTART = """\
NODE=$(crm_node --name)
end_standby() {{
  if [ -e "standby-$NODE" ]; then
    crm_attribute --node "$NODE" --name standby --delete
    rm "standby-$NODE"
  fi
}}
if [ {file} -nt /run/sbd.pid ]; then
  ./quorate-safe --take-out "$NODE"
  standby=$(crm_attribute --node "$NODE" --name standby --query --quiet --default off)
  case ${{standby,,}} in off | false | no | n | 0)
    touch "standby-$NODE"
    crm_attribute --node "$NODE" --name standby --update on
  esac
  ./quorate-safe --without "$NODE" --wait 600 || {{ end_standby; exit 1; }}
  systemctl stop pacemaker corosync
  systemctl start corosync pacemaker
  if systemctl --quiet is-enabled corosync-qdevice 2> /dev/null; then
    systemctl start corosync-qdevice
  fi
fi
if [ -e "standby-$NODE" ]; then
  ./quorate-safe --bring-back "$NODE" --wait 600
  end_standby
  ./quorate-safe --wait 86400
fi"""
"""The file `standby-NODE` tells a repeated block that the standby is its own, and no person's."""
FIRST_PACEMAKER = {
    "stonith-max-attempts": "1.1.17",
    "pcmk_delay_base": "1.1.18",
    "priority-fencing-delay": "2.0.4",
}
"""An older one stores such a setting, and ignores it."""
DRBDS_SCRIPT = re.compile(r"\S*/crm-(?:un)?fence-peer(?P<for_9>\.9)?\.sh")


def requirements(edits: Sequence[Edit]) -> list[str]:
    """Return the lines that stop a block before its first change, if `edits` do not fit a node."""
    facts = dict.fromkeys(fact for edit in edits if edit.new for fact in _facts_for(edit))
    if any(map(is_for_kernel, edits)):
        facts["loaded drbd"] = None
    if any(edit.kind == "corosync" for edit in edits):
        facts["loaded corosync"] = None
    return [f"./quorate-edit require {fact}" for fact in facts]


def _facts_for(edit: Edit) -> Iterator[str]:
    """Yield what a node must have for `edit`, such as `drbd 8` or a version of Pacemaker."""
    if edit.kind == "file" and edit.hint:  # the wrapper
        yield "drbd 8"
    elif edit.kind == "drbd" and edit.owner == "handlers":
        yield from _facts_for_handler(edit.new.split()[0])
    elif edit.kind in ("property", "param") and edit.name in FIRST_PACEMAKER:
        yield f"pacemaker {FIRST_PACEMAKER[edit.name]}"
    if edit.kind == "drbd" and edit.name in ("fence-peer", "fencing"):
        yield "node-name"


def _facts_for_handler(program: str) -> Iterator[str]:
    """Yield what a node must have for the DRBD handler `program`: a DRBD version, and the file."""
    if script := DRBDS_SCRIPT.fullmatch(program):
        yield "drbd 9" if script["for_9"] else "drbd 8"
    elif program == installed_wrappers.PATH:
        yield "drbd 8"
    if program.startswith("/"):
        yield f"program {shlex.quote(program)}"


def reloads_drbd_agent(edit: Edit) -> bool:
    """Return whether `edit` lets DRBD's agent reload, which runs `drbdadm adjust` on each node."""
    return edit.kind == "param" and edit.name == "adjust_master_score"


def systemd_reload(edits: Sequence[Edit]) -> Iterator[str]:
    """Yield the lines that let the drop-ins among `edits` take effect."""
    if any(map(is_drop_in, edits)):
        yield "systemctl daemon-reload"
    if any(is_drop_in(edit) and "OOMScoreAdjust" in edit.new for edit in edits):
        yield OOM_SCORE


def effect_on_node(edits: Sequence[Edit]) -> str:
    """Return what the block with `edits` reloads; "" if it only writes them."""
    if any(map(is_drop_in, edits)):
        return "systemd reloads its units, and restarts no service."
    return ""


def is_drop_in(edit: Edit) -> bool:
    """Return whether `edit` writes a part of a unit of systemd."""
    return edit.kind == "file" and ".service.d/" in edit.name
