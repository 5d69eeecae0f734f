"""`quorate explain` on what crm_report and `collect --since` fetch from a real cluster."""

import re
import shlex
import subprocess

import pytest

from suites.checks.selftest.incident.logs import explained
from suites.checks.selftest.incident.test_real_logs import REPORTS
from suites.checks.testbed.bed import BAD_INCLUDE
from suites.checks.testbed.rack import BMC_PASSWORD, HERE

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("name", REPORTS)
def test_a_crm_report_alone_gives_the_cause(bed, name):
    """The captured logs of the self-tests were made in this way."""
    bed.rack.sh((HERE / "incidents.sh").read_text(), name, str(bed.folder))
    assert re.search(REPORTS[name], " ".join(explained(*bed.folder.glob("*.tar.*"))[:3]))


def test_collected_logs_give_a_fix_that_works(bed):
    """Apache fails on both nodes. With its file in place, the printed command brings it back."""
    bed.vary(*map(BAD_INCLUDE.format, ("pcmk-1", "pcmk-2")))
    for role in ("Stopped", "Started"):
        bed.vary(f"ssh pcmk-1 crm_resource -r WebSite --meta -p target-role -v {role}")
    nodes = "admin@pcmk-1", "admin@pcmk-2"
    subprocess.run(bed.quorate("collect", *nodes, "--sudo", "--since=1 hour ago"), check=True)
    files = (file for file in bed.folder.rglob("*") if file.is_file())
    assert not [file for file in files if BMC_PASSWORD in file.read_text()]
    _, _, cause, fix, *_ = explained(bed.folder / "cluster")
    assert "missing.conf: No such file" in cause
    repair = (f"ssh pcmk-{number} touch /etc/apache2/missing.conf" for number in (1, 2))
    bed.vary(*repair, f"ssh pcmk-1 {shlex.quote(fix.split('`')[1])}")
    assert bed.whole()
