"""The runbook's check, on a cluster that pcs has set up."""

import shlex

import pytest
from quorate.fixtures.operations.runbook import CHECK, END, PAGE, START, sections
from quorate.fixtures.pages import as_pasted, steps_of
from quorate.programs import quorate_safe

pytestmark = pytest.mark.slow

PREPARE = """key=$(ssh -G pcmk-1 | sed -n 's/^identityfile //p')
for node in pcmk-1 pcmk-2 pcmk-3; do
    ssh $node install /dev/stdin /usr/local/sbin/quorate-safe < "$1"
    ssh $node install -D -m 600 /dev/stdin .ssh/key < "$key"
    printf 'IdentityFile ~/.ssh/key\\nStrictHostKeyChecking accept-new\\n' |
        ssh $node 'cat > .ssh/config'
done"""
FIRST, SECOND, THIRD = (f"pcmk-{number}.example.test" for number in (1, 2, 3))


@pytest.mark.parametrize("bed", ["three"], indirect=True)
def test_a_node_is_taken_out_only_if_the_others_are_well(bed, tmp_path):
    """A third node in standby is refused, until an attribute says that it only votes."""

    def check(options=""):
        return bed.rack.sh(f"ssh pcmk-2 quorate-safe {options} 2>&1 | tail -n 1").strip()

    (tmp_path / CHECK).write_bytes(quorate_safe())
    bed.rack.sh(PREPARE, str(tmp_path / CHECK))
    assert check("--wait 60") == "safe"
    bed.vary(f"pcs node standby {THIRD}")
    assert check().startswith(f"not safe: {THIRD}: standby (bring it back, or")
    bed.vary(f"pcs node attribute {THIRD} only-votes=true")

    take_out = as_pasted(steps_of(PAGE)["Take out"], {"NODE": FIRST})
    bed.vary(f"pcs constraint location WebSite avoids {SECOND}")
    refusal = bed.rack.sh(f"! ssh pcmk-1 {shlex.quote(take_out)} 2>&1")
    assert f"keeps WebSite from {SECOND}" in refusal
    assert check() == "safe"

    bed.vary(f"pcs constraint delete location-WebSite-{SECOND}--INFINITY")
    bed.rack.sh(f"timeout 120 ssh pcmk-1 {shlex.quote(take_out)}")
    assert check(f"--without {FIRST}") == "safe"
    assert f"{FIRST}: offline" in check()

    names = {"NODE": FIRST, "PEER": THIRD}
    may_reboot = shlex.quote(as_pasted(f"{START}\n{sections()['Reboot'].check}\n{END}", names))
    assert bed.rack.sh(f"ssh pcmk-1 {may_reboot}").split() == ["safe", "safe"]
    assert "is still in service" in bed.rack.sh(f"! ssh pcmk-2 {may_reboot} 2>&1")

    undo = as_pasted(steps_of(PAGE)['Undo "Take out"'], names)
    assert bed.rack.sh(f"timeout 180 ssh pcmk-1 {shlex.quote(undo)}").split()[-1] == "safe"
    bed.rack.sh("ssh pcmk-2 pcs property set stonith-enabled=false --force")
    assert "STONITH is off" in check()
    assert bed.rack.switched == []
