"""The steps of `quorate check --fixes`, and their undo, on a cluster that pcs has set up."""

import json
import re
import shlex
import subprocess

import pytest

from suites.checks.testbed.bed import USUAL

pytestmark = pytest.mark.slow

MISTAKES = (
    "pcs property set startup-fencing=false",
    "pcs resource op remove WebSite monitor",
    "pcs resource meta WebSite migration-threshold=3",
    "pcs constraint location add cli-prefer-web web $(ssh pcmk-1 crm_node -n) 1",
)
FIXED = {
    "startup-fencing-off", "monitor-missing", "failures-never-expire", "move-not-cleared",
    "fencing-gives-up", "cpu-weight-missing", "fenced-node-returns-early",
}  # fmt: skip
OF_THE_HOST = ("corosync-holds-cpu",)
"""Containers share the kernel of this machine, whose settings no test may change."""
COPY = 'for node in pcmk-1 pcmk-2; do tar -C "$1" -c fixes | ssh $node tar -C /root -x; done'


def test_the_steps_fix_the_cluster_and_their_undo_restores_it(bed):
    """`collect` shows the new values, and then the old ones. Nothing is fenced."""

    def quorate(*words):
        done = subprocess.run(bed.quorate(*words), capture_output=True, text=True, check=False)
        assert done.returncode in (0, 1), done.stderr
        return done.stdout

    def findings(folder):
        quorate("collect", "pcmk-1", "pcmk-2", "--into", folder, "--no-fence-status")
        accepted = sorted({*USUAL, *OF_THE_HOST} - FIXED)
        entries = (f"- {{rule: {rule}, reason: not for this test, by: us}}" for rule in accepted)
        (bed.folder / folder / "accepted-risks.yml").write_text("\n".join(entries))
        [cluster] = json.loads(quorate("check", folder, "--json"))["clusters"]
        return {one["rule"] for one in cluster["findings"]}

    def paste(part):
        output = ""
        for where, script in re.findall(r"(?s)\nOn ([^\n]+):\n\n```sh\n(.*?)\n```", part):
            for node in where.split(", then on "):
                typed = shlex.quote(f"cd /root/fixes\n{script}")
                output += bed.rack.sh(f"ssh {node.partition('.')[0]} {typed}")
        return output

    bed.vary(*MISTAKES)
    before = findings("before")
    assert before >= FIXED

    chosen = (word for rule in sorted(FIXED) for word in ("--choose", rule))
    print(quorate("check", "before", "--fixes", "new", *chosen))
    steps, undo = (bed.folder / "new/fixes/steps.md").read_text().split("\n## Undo\n")
    assert "pcs property set stonith-max-attempts=INFINITY" in steps
    assert "quorate-edit kernel" not in steps
    bed.rack.sh(COPY, str(bed.folder / "new"))

    assert "not set -> INFINITY" in paste(steps)
    assert findings("after") == before - FIXED
    assert " -> " not in paste(steps)
    assert "to do" not in bed.rack.sh("ssh pcmk-2 /root/fixes/quorate-edit status")

    assert "INFINITY -> not set" in paste(undo)
    assert findings("undone") == before
    assert bed.rack.switched == []
