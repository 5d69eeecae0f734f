"""The part of the node agent that sees a service without a VM: its address, mount or process.

It starts no process, and opens nothing on the service's storage, which may hang.
"""

import _socket
import os
import struct
import time

ADDRESSES = struct.pack("IHHII8x", 24, 22, 0x301, 0, 0)
"""The request for all addresses: RTM_GETADDR with NLM_F_REQUEST and NLM_F_DUMP (rtnetlink(7))."""
RTM_NEWADDR = 20
IFA_ADDRESS, IFA_LOCAL = 1, 2
ESCAPES = {ord(character): f"\\{ord(character):03o}" for character in " \t\n\\"}
"""How the kernel writes these characters in its list of mounts."""
TICKS = os.sysconf("SC_CLK_TCK")


class Signs:
    """The signs to look for, each as `Guest.signs` has it."""

    def __init__(self, signs: tuple[str, ...]) -> None:
        checks = {"address": has_address, "mount": is_mounted, "pidfile": runs, "unit": is_active}
        self._checks = [
            (checks[kind], os.path.realpath(value) if kind == "mount" else value)
            for kind, value in (sign.split(" ", 1) for sign in signs)
        ]

    def sample(self) -> str:
        """Return the numbers of the signs that this node has, as `0,2`."""
        return ",".join(str(n) for n, (check, value) in enumerate(self._checks) if check(value))


def has_address(address: str) -> bool:
    """Return whether an interface has the address. With `ip_nonlocal_bind`, bind() cannot tell."""
    is_v6 = ":" in address
    packed = _socket.inet_pton(_socket.AF_INET6 if is_v6 else _socket.AF_INET, address)
    attribute = struct.pack("HH", 4 + len(packed), IFA_ADDRESS if is_v6 else IFA_LOCAL) + packed
    kernel = _socket.socket(_socket.AF_NETLINK, _socket.SOCK_RAW)
    try:
        kernel.send(ADDRESSES)
        messages = b""
        while True:
            messages = messages or kernel.recv(65536)
            length, kind = struct.unpack_from("IH", messages)
            if kind != RTM_NEWADDR:
                return False
            if attribute in messages[:length]:
                return True
            messages = messages[length:]
    finally:
        kernel.close()


def is_mounted(folder: str) -> bool:
    """Return whether a file system is mounted there."""
    mounts = (line.split(" ") for line in read("/proc/self/mounts").splitlines())
    escaped = folder.translate(ESCAPES)
    return any(words[1] == escaped and words[2] != "autofs" for words in mounts)


def runs(pidfile: str) -> bool:
    """Return whether the file's process runs. One that is younger than the file only has its id."""
    try:
        pid = int(read(pidfile).split()[0])
        return os.path.exists(f"/proc/{pid}/root") and birth_s(pid) <= os.stat(pidfile).st_mtime + 1
    except (OSError, IndexError, ValueError):
        return False


def is_active(unit: str) -> bool:
    """Return whether systemd runs the unit. It keeps this link for journald for that long."""
    return os.path.lexists(f"/run/systemd/units/invocation:{unit}")


def birth_s(pid: int) -> float:
    """Return when a process started, in seconds since the epoch (`starttime`, proc_pid_stat(5)).

    The clocks are read in this order, so that a pause in between cannot give too early a time.

    Raises:
        IndexError: the process has ended.
    """
    since_boot_s = int(read(f"/proc/{pid}/stat").rpartition(")")[2].split()[19]) / TICKS
    return since_boot_s - time.clock_gettime(time.CLOCK_BOOTTIME) + time.time()


def read(file: str) -> str:
    """Return the content of a file, or "" if it is gone."""
    try:
        with open(file, errors="replace") as opened:
            return opened.read()
    except OSError:
        return ""
