"""A few of DRBD's files prove what they state, and not what another file may have."""

import pytest
from quorate.site.check.check import check_site

from suites.checks.selftest.site.read.reading import site_of

RESOURCE = """resource mail {
    device /dev/drbd7; disk /dev/sdc; meta-disk internal;
    %s
    on a { address 192.0.2.1:7707; }
    on b { address 192.0.2.2:7707; }
}
"""
POLICY = "disk { fencing resource-and-stonith; }"
HANDLER = 'handlers { fence-peer "/usr/lib/drbd/crm-fence-peer.sh"; }'
LACKS = {
    "drbd-does-not-fence": "",
    "fence-handler-missing": POLICY,
    "unfence-handler-missing": POLICY + HANDLER,
    "protocol-refused": "net { on-congestion pull-ahead; }",
}


def findings(folder, *texts):
    found = check_site(site_of(folder, *texts), forecast=False).findings
    return {one.rule.name: (one.rule.severity, one.remarks[0].text) for one in found}


@pytest.mark.parametrize("name", LACKS)
def test_what_a_resource_file_alone_lacks_is_a_warning_that_asks_for_the_rest(tmp_path, name):
    severity, text = findings(tmp_path, RESOURCE % LACKS[name])[name]
    assert severity == "warning"
    assert "add /etc/drbd.d/global_common.conf" in text


@pytest.mark.parametrize("rest", ["common { }", "global { usage-count no; }"])
@pytest.mark.parametrize("name", LACKS)
def test_with_the_common_file_it_is_an_error(tmp_path, name, rest):
    assert findings(tmp_path, RESOURCE % LACKS[name], rest)[name][0] == "error"


def test_what_a_resource_file_states_is_an_error(tmp_path):
    found = findings(tmp_path, RESOURCE % "disk { fencing dont-care; }")
    assert found["drbd-does-not-fence"][0] == "error"


def test_a_policy_in_the_common_file_counts(tmp_path):
    assert "drbd-does-not-fence" not in findings(tmp_path, RESOURCE % "", f"common {{ {POLICY} }}")


@pytest.mark.parametrize(
    ("code", "finding"),
    [
        ("08040a", ("error", "mail: quorum majority, which 8.4 refuses")),
        ("09020c", None),
        ("000000", None),
    ],
)
def test_the_code_of_the_modules_version_is_enough(tmp_path, code, finding):
    version = f"DRBD_KERNEL_VERSION_CODE=0x{code}\nDRBDADM_VERSION_CODE=0x091600\n"
    found = findings(tmp_path, RESOURCE % "options { quorum majority; }", version)
    assert found.get("handler-for-drbd-9") == finding
