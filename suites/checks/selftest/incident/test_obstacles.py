"""The real scheduler says what keeps a VM down, in a cluster whose node alpha was fenced."""

import os
import re
import shlex
import subprocess

import pytest
from quorate.incident.evidence import Evidence
from quorate.incident.inputs import Inputs
from quorate.incident.line import WARNING, Line
from quorate.incident.pacemaker.placement import why_down
from quorate.site import tools
from quorate.site.pacemaker.scheduler_input import prepared
from quorate.site.read.files import Files
from quorate.site.read.source import Place, Source
from quorate.site.site import Site

from suites.checks.selftest.broken_runs import files

BAN = '<rsc_location id="{0}" rsc="web" node="bravo" score="-INFINITY"/>'
RULE = '<rsc_location id="x" rsc="web"><rule id="r" score="-INFINITY">{0}</rule></rsc_location>'


def cib(constraints):
    text = files()["promotion/arbiter-cib.txt"].decode()
    return re.sub(r'<rsc_location id="keep-web[^>]*>', constraints, text)


def as_files(text):
    return Files("cib", [Source("cib.xml", "cib", text)])


def cause(text):
    return why_down(Evidence([], Inputs(as_files(text), {})), "web", 0, 1)


def after_fix(fix, text, file):
    """Return a CIB after the command in a fix has run on it."""
    file.write_bytes(prepared(Site(as_files(text))))
    program, *words = shlex.split(fix.split("`")[1])
    env = os.environ | {"CIB_file": str(file)}
    subprocess.run([tools.find(program), *words], env=env, check=True, capture_output=True)
    return file.read_text()


@pytest.mark.parametrize(
    ("constraints", "words"),
    [
        (BAN.format("x") + BAN.format("y"), "constraint x forbids .* and the constraint y forbids"),
        ('<rsc_colocation id="x" rsc="web" with-rsc="shop" score="-INFINITY"/>', "x forbids"),
        (RULE.format('<expression id="e" attribute="up" operation="not_defined"/>'), "has no up"),
    ],
    ids=["two bans", "apart", "attribute"],
)
def test_it_names_all_that_must_go(constraints, words):
    assert re.search(words, cause(cib(constraints)).sentence)


def test_a_guest_that_does_not_fit_names_its_utilization():
    large = re.sub(r'(id="web-utilization-memory"[^>]*value=")', r"\g<1>99", cib(""))
    assert "too small for the utilization hv_memory=99" in cause(large).sentence


def test_a_replica_without_a_score():
    unscored = re.sub(r'<nvpair [^>]*name="master-drbd-web"[^>]*>', "", cib(""))
    assert cause(unscored).sentence == "the agent of drbd-web gives bravo no promotion score."


def with_standby(text):
    """bravo is the only data node that is left."""
    standby = '<instance_attributes id="s"><nvpair id="on" name="standby" value="on"/>'
    return re.sub('<node [^>]*uname="bravo"[^>]*>', rf"\g<0>{standby}</instance_attributes>", text)


def test_a_standby_is_no_cause_if_the_test_has_ordered_it():
    evidence = Evidence([], Inputs(as_files(with_standby(cib(""))), {}))
    assert "standby=on of bravo" in why_down(evidence, "web", 0, 1).sentence
    ours = why_down(evidence, "web", 0, 1, lambda site: site.cib.find("nodes//nvpair[@id='on']"))
    assert (ours.links, ours.fix) == ((), "")


def test_a_negative_score_is_named_with_the_warning_of_its_agent():
    """The node that has left had a good score."""
    low = re.sub(r'(name="master-drbd-web" value=")\d+', r"\g<1>-1000", cib(""))
    good = '<instance_attributes id="a"><nvpair id="b" name="master-drbd-web" value="1001"/>'
    low = re.sub('<node [^>]*uname="alpha"[^>]*>', rf"\g<0>{good}</instance_attributes>", low)
    said = Line(0, "alpha", "drbd(drbd-web)", WARNING, '"bravo" is not connected', Place("log"))
    found = why_down(Evidence([said], Inputs(as_files(low), {})), "web", 0, 1).sentence
    assert "gives bravo the promotion score -1000, because" in found
    assert '"bravo" is not connected' in found


def test_the_printed_command_removes_the_cause(tmp_path):
    banned = cib(BAN.format("x"))
    assert not cause(after_fix(cause(banned).fix, banned, tmp_path / "cib.xml"))
