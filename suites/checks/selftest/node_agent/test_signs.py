"""The agent sees the real address, mount and process of a service."""

import os
import shlex
import subprocess
import sys
from itertools import pairwise

import pytest
from quorate.observe import node_signs

from suites.checks.selftest.node_agent.agent import at_s


@pytest.mark.parametrize(
    ("sign", "near_miss", "start"),
    [
        (
            "address 192.0.2.7",
            "ip a add 192.0.2.70 peer 192.0.2.7 dev lo",
            "ip a add 192.0.2.7 dev lo",
        ),
        ("address 2001:DB8:0::7", "ip a add 2001:db8::70 dev lo", "ip a add 2001:db8::7 dev lo"),
        (
            "mount link/",
            "mkdir 'a b' a; ln -s 'a b' link; mount -t tmpfs x a",
            "mount -t tmpfs x link",
        ),
    ],
)
def test_an_address_or_a_mount_is_seen_when_it_is_there(tmp_path, sign, near_miss, start):
    code = f"exec(open({node_signs.__file__!r}).read()); print(Signs([{sign!r}]).sample())"
    sample = shlex.join([sys.executable, "-ISc", code])
    script = f"{near_miss}; {sample}; {start}; {sample}"
    output = subprocess.check_output(["unshare", "-rnm", "sh", "-ec", script], cwd=tmp_path)
    assert output == b"\n0\n"


def test_a_stale_pid_file_is_no_sign(tmp_path):
    file = tmp_path / "pid"
    file.write_text(f"{os.getpid()}\n")
    assert node_signs.runs(file)
    os.utime(file, (0, 0))
    assert not node_signs.runs(file)


def test_the_end_of_a_process_lies_between_two_samples(agent, tmp_path):
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE) as server:
        (tmp_path / "pid").write_text(str(server.pid))
        lines = agent(alive="60", signs=["unit no-such.service", f"pidfile {tmp_path}/pid"])
        samples = (line for line in lines if " runs=" in line)
        assert " signs=1 " in next(samples)
        server.kill()
        last, gone = next(pair for pair in pairwise(samples) if " signs=" not in pair[1])
    assert last.endswith(" signs=1\n")
    assert at_s(last) < at_s(gone)
