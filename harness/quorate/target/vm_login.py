"""The SSH login to the user's own VM."""

import shlex
from datetime import timedelta
from functools import cache
from pathlib import Path

from quorate.plan.elements import Node, Role
from quorate.plan.plan import GuestPlan
from quorate.services.connection import address_of
from quorate.target.shell import Result, SshShell

DEADLINE = timedelta(minutes=1)


def run_in(
    vm: GuestPlan, script: str, *words: str, anew: bool = True, deadline: timedelta = DEADLINE
) -> Result:
    """Run the sh `script` with the arguments `words` as root in `vm`, and return its result.

    The script gets its own text as $0, so no file of it is needed.

    Without `anew`, it uses the last login: a VM without free memory hardly completes another.

    Raises:
        Unreachable: the VM does not answer, or refuses the login.
    """
    machine = Node(role=Role.DATA, addresses={"mgmt": address_of(vm)}).named(vm.name)
    shell = _shell(vm.login, vm.key)
    command = [*(() if vm.login == "root" else ("sudo", "-n")), "sh", "-c", script, script, *words]
    if anew:
        shell.forget(machine)
    return shell.run(machine, shlex.join(command), deadline=deadline)


@cache
def _shell(user: str, key: str) -> SshShell:
    """Return the shell that logs in as `user` with the private key in the file `key`."""
    return SshShell(Path(key), reads_ssh_config=False, user=user)
