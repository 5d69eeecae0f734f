"""An own VM that swaps passes the comparison of its replicas. A block that one replica lacks fails.

The plan needs a VM with `image`, `login` and `key`, and a swap partition.
"""

from datetime import timedelta

import pytest
from quorate import Standby
from quorate.faults.block_device import device_of
from quorate.judge.judgement import Verdict
from quorate.target.vm_login import run_in
from quorate.waiting import wait_until

SWAPS = r"""set -e
grep partition /proc/swaps
systemd-run --quiet -p MemoryMax=24M perl -e '
    vec($pages, (32 << 20) - 1, 8) = 1;
    for $round (1 .. 2) { vec($pages, $_ << 12, 8) = $round for 0 .. 8191 }
    open $done, ">", "/run/quorate.swapped";
    sleep'
"""
"""A program changes 32 MiB twice, with 24 MiB of memory. Then it keeps them."""
HAS_SWAPPED = "test -e /run/quorate.swapped && awk '/partition/ { exit $4 < 4096 }' /proc/swaps"
UNUSED = 255 * 4096
"""The last page before the first partition, which the VM does not write."""
OVERWRITE = (
    "dd if=/dev/urandom of=/dev/mapper/{device} bs=4096 seek={page} count=1 iflag=fullblock "
    "oflag=direct conv=fsync,notrunc"
)


@pytest.mark.parametrize("is_overwritten", [False, True], ids=["swap", "overwritten"])
def test_only_a_missed_write_fails_the_replicas_of_an_own_vm(proof, is_overwritten):
    """Given an own VM with swap in use, whose other replica was away and is in sync again,
    when nothing else happens, then the test passes;
    when a block of that replica is overwritten below DRBD, then it fails and names the block.
    """
    cluster, vm = proof.cluster, proof.cluster.plan.own_vm
    if not (vm and vm.login):
        pytest.skip("this needs a plan with an own VM and its login")
    host = cluster.host_of(vm)
    peer = cluster.peer_of(host)
    started = run_in(vm, SWAPS)
    assert started.ok, started
    within = timedelta(minutes=5)
    wait_until(f"{vm} swaps", lambda: run_in(vm, HAS_SWAPPED, anew=False).ok, within=within)

    proof.trial.begin()
    with proof.inject(Standby(peer)):
        proof.trial.clients[vm.name].wait_while_asking(timedelta(seconds=30))
    proof.trial.recover()
    if is_overwritten:
        device = device_of("vg_guests", vm)
        cluster.run(peer, OVERWRITE.format(device=device, page=UNUSED // 4096))
    judged = proof.trial.judge()

    if is_overwritten:
        assert judged.verdict is Verdict.FAIL, judged.reasons
        [missed] = judged.broken
        assert (missed.rule, missed.value) == ("I7.copies.missed", UNUSED)
        assert missed.facts == {"pages": 1, "old": host.name}
    else:
        assert judged.verdict is Verdict.PASS, judged.reasons
        assert judged.invariants["I7"] in ("held", "held in part")
