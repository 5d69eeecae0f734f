"""`quorate check` begins with the verdict and the first change, and keeps the rest short."""

import re

import pytest
from quorate.report.site_check import SCREEN

from suites.checks.selftest.site.example import EXAMPLE, edited

IPMI = "crm.txt | fence_apc | fence_ipmilan"
UNSAFE_CACHE = "mail.xml | none | unsafe"
NO_REPEATS = "crm.txt | stonith-max-attempts=INFINITY |"
USUAL_MISTAKES = (
    IPMI,
    NO_REPEATS,
    "PACEMAKER_3",
    "crm.txt | =120s | =90s",
    "crm.txt | pingd: defined pingd | -inf: not_defined pingd or pingd lte 0",
    "drbd.res | -and-stonith | -only",
    "drbd.res | protocol C; | protocol C; after-sb-1pri discard-secondary;",
)


def first_lines(output):
    return " ".join(output.partition("\n\n")[0].split())


def test_the_cause_of_the_outage_comes_first_and_the_errors_fit_a_screen(quorate, tmp_path):
    output = quorate("check", edited(tmp_path, *USUAL_MISTAKES)).out
    assert "This cluster does not fail over. If east" in first_lines(output)
    screen = output.partition("\nFix 1")[0]
    rules = re.findall(r"\[([\w-]+)]", screen)
    assert rules[:2] == ["handler-misreads-cib", "service-stays-down"]
    assert rules[-1] == "fence-device-shares-power"
    assert len(rules) == output.count("  error: ") > 5
    assert len(screen.splitlines()) <= SCREEN


def test_a_warning_that_causes_the_outage_is_fixed_before_an_error(quorate, tmp_path):
    ban = "crm.txt | | location cli-ban-mail-on-west mail role=Started -inf: west"
    output = quorate("check", edited(tmp_path, ban, UNSAFE_CACHE)).out
    assert "Change this first: Delete the constraint that a move has left." in first_lines(output)
    assert "\n      crm configure delete cli-ban-mail-on-west\n" in output


def test_a_sound_cluster_has_nothing_to_change_and_shows_its_evidence(quorate):
    output = quorate("check", EXAMPLE).out
    assert first_lines(output).endswith("VMs fail over. Only a test can prove it.")
    assert "Starts on west: mail" in output
    assert "fail over" not in quorate("check", EXAMPLE, "--no-forecast").out


@pytest.mark.parametrize(
    ("edits", "options", "has_its_fix"),
    [
        ([UNSAFE_CACHE], [], False),
        ([UNSAFE_CACHE], ["-v"], True),
        ([UNSAFE_CACHE], ["--fail-on=warning"], True),
        ([], [], True),
    ],
)
def test_beside_an_error_a_warning_is_only_named(quorate, tmp_path, edits, options, has_its_fix):
    output = quorate("check", edited(tmp_path, NO_REPEATS, *edits), "--no-forecast", *options).out
    assert "[fencing-gives-up]" in output
    assert ("stonith-max-attempts=INFINITY" in output) == has_its_fix
    assert ("\nThe cluster\n" in output) == ("-v" in options)
