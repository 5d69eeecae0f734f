"""A service without a VM is judged by its address, mount and processes on the nodes."""

import pytest
from quorate.record.events import NodeSample
from quorate.record.timeline import read

from suites.checks.testbed.bed import UNIT
from suites.checks.testbed.rack import NET

pytestmark = pytest.mark.slow
MOUNT = "ocf:heartbeat:Filesystem device=tmpfs directory=/mnt fstype=tmpfs"


def test_each_kind_of_sign_moves_with_its_service(bed):
    """So the invariants about a guest's place are tested."""
    bed.vary(
        UNIT.format(""),
        # The agent asks for this program, though tmpfs needs no module.
        "for node in pcmk-1 pcmk-2; do ssh $node ln -s /bin/true /usr/sbin/modprobe; done",
        f"pcs resource create data {MOUNT} --group web",
        "pcs resource create app systemd:app --group web",
    )

    run = bed.accept("power_cut", allow=["power-cut"])

    [judged], [file] = run.verdicts, run.folder.glob("*power_cut*/timeline.jsonl")
    samples = read(file).of(NodeSample)
    for node in ("pcmk-1", "pcmk-2"):
        kinds = {sign.split()[0] for e in samples if e.node == node for _, sign in e.signs}
        assert kinds == {"address", "mount", "pidfile", "unit"}
    assert {judged.invariants[number] for number in ("I1", "I3", "I4", "I11", "I12")} == {"held"}
    assert judged.verdict == "pass"


def test_address_on_both_nodes(bed):
    """Pacemaker does not notice it, since it monitors only where a resource runs."""
    bed.vary(f"ssh pcmk-2 'ip address add {NET}.100/32 dev lo; systemctl start apache2'")

    run = bed.accept("be_moved")

    assert run.verdicts[0].invariants["I1"] == "broken"
    assert f"address {NET}.100 on pcmk-1 and pcmk-2" in run.statement
