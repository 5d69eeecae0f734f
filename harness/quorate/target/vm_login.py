"""The SSH login to the user's own VM."""

import shlex
from datetime import timedelta
from pathlib import Path

from quorate.plan.elements import Node, Role
from quorate.plan.plan import GuestPlan
from quorate.services.connection import address_of
from quorate.target.shell import Result, SshShell

DEADLINE = timedelta(minutes=1)


def run_in(vm: GuestPlan, script: str, *words: str) -> Result:
    """Run a script for sh as root. It gets its own text as $0, so no file of it is needed.

    Raises:
        Unreachable: the VM does not answer, or refuses the login.
    """
    machine = Node(role=Role.DATA, addresses={"mgmt": address_of(vm)}).named(vm.name)
    shell = SshShell(Path(vm.key), reads_ssh_config=False, user=vm.login)
    command = [*(() if vm.login == "root" else ("sudo", "-n")), "sh", "-c", script, script, *words]
    try:
        return shell.run(machine, shlex.join(command), deadline=DEADLINE)
    finally:
        shell.forget(machine)
