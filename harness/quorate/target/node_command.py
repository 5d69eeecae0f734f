"""How fabric runs a command on a node. It stands apart, because fabric is slow to import."""

from contextlib import suppress

from fabric.runners import Remote
from paramiko.ssh_exception import SSHException


class _NodeCommand(Remote):  # type: ignore[misc]  # fabric is not typed
    """A remote command that may reach its deadline after its node is gone."""

    def kill(self) -> None:
        """Kill the command, and ignore a broken connection.

        An exception here would hide the interrupt that has led to it.
        """
        with suppress(OSError, EOFError, SSHException):
            super().kill()

    def wait(self) -> None:
        """Wait for the command's end. After an interrupt, invoke would still read all output."""
        try:
            super().wait()
        except BaseException:
            self.kill()
            raise


RUNNERS = {"runners": {"remote": _NodeCommand}}
