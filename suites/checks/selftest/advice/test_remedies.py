"""Each remedy of `check` and of docs/findings.md is applied to a running cluster, step by step."""

import re

import pytest
from quorate.site import tools
from quorate.site.remedy import fill_in_names
from quorate.site.rules.catalogue import RULES

from suites.checks.selftest.advice.remedies import ADVICE, code_in, pattern_of, read
from suites.checks.selftest.advice.running import Running
from suites.checks.selftest.site.example import crm_statements

pytestmark = pytest.mark.programs
REMEDIES, HARMFUL = read("remedies*.txt"), read("harmful.txt")
RUN = [remedy for remedy in REMEDIES if not remedy.of("not run:")]
NEEDS_A_NODE = re.compile(
    r"stonith_admin|systemctl|systemd-tmpfiles|drbdadm|apt-get|install |crm_node|sbd -d|man "
)
"""These commands cannot be tried on files. The other steps of their remedy are."""
ON_THE_WAY = {"not-managed", "replica-out-of-sync", "service-runs-nowhere", "service-stays-down"}
"""States between two steps, as in maintenance or before an agent reports. None may stay."""


@pytest.fixture(scope="module", autouse=True)
def _parsed_at_once():
    cases = [(remedy.mistake, remedy.of("")) for remedy in RUN + HARMFUL]
    edits = (old + new[:end] for old, new in cases for end in range(len(new) + 1))
    tools.crmsh(crm_statements(edits))


def unlike_the_printed(remedy, site):
    """Return the commands that differ from those which `check` prints, with the cluster's names."""
    texts = (fill_in_names(remedy.rule.instead, hit.names) for hit in remedy.rule.hits(site))
    printed = [code for text in texts for code in re.findall("`([^`]+)`", text)]
    return [
        (command, printed)
        for command in remedy.of("$")
        if not any(re.fullmatch(pattern_of(c), command) for c in printed)
    ]


def follow(remedy, folder):
    cluster, rule = Running(folder, remedy.mistake), remedy.rule
    assert not rule or rule.remarks(cluster.site), "the cluster lacks the mistake"
    assert remedy.name not in RULES or unlike_the_printed(remedy, cluster.site) == []
    steps = {"$": cluster.type, "also $": cluster.type, "": cluster.edit}
    steps["wait:"] = lambda _: cluster.wait_for_agents()
    may_stop = False
    for kind, text in (*remedy.lines, ("wait:", "the end")):
        may_stop |= kind == "stops:"
        if kind in steps:
            steps[kind](text)
            assert may_stop or not cluster.stopped, f"{text}: stops {sorted(cluster.stopped)}"
            assert not (new := cluster.new_findings("error") - ON_THE_WAY), f"{text}: gives {new}"
    assert not (rule and rule.remarks(cluster.site)), "the finding stays"
    assert not (new := cluster.new_findings("warning") | cluster.new_findings("error")), (
        f"it gives {new}"
    )
    for command in remedy.of("then $"):
        cluster.type(command)
    assert {*remedy.of("expect")} <= {*map(" ".join, cluster.actions)}


def case(remedy):
    """pcs and crmsh take a second for each command."""
    is_slow = any(command.startswith(("pcs ", "crm ")) for command in remedy.of("$", "also $"))
    return pytest.param(remedy, id=remedy.name, marks=[pytest.mark.slow] * is_slow)


@pytest.mark.parametrize("remedy", [*map(case, RUN)])
def test_it_removes_the_finding_and_does_no_harm(remedy, tmp_path):
    follow(remedy, tmp_path)


@pytest.mark.parametrize("remedy", [*map(case, HARMFUL)])
def test_harmful_steps_are_noticed(remedy, tmp_path):
    with pytest.raises(AssertionError, match=remedy.of("fails:")[0]):
        follow(remedy, tmp_path)


@pytest.mark.parametrize("name", dict.fromkeys(remedy.name for remedy in RUN))
def test_the_steps_are_those_of_the_text_in_its_order(name):
    codes, ways = code_in(name), [remedy for remedy in RUN if remedy.name == name]
    lines = "\n".join(text for remedy in ways for _, text in remedy.lines)
    assert [
        c for c in codes if not (NEEDS_A_NODE.match(c) or re.search(pattern_of(c), lines))
    ] == []
    for remedy in ways:
        order = []
        for kind, text in remedy.lines:
            if kind == "$":
                at = [n for n, code in enumerate(codes) if re.fullmatch(pattern_of(code), text)]
                assert at, f"not in the text: {text}"
                order += at[:1]
            elif not kind:
                written = text.rpartition("|")[2]
                order += [n for n, c in enumerate(codes) if re.search(pattern_of(c), written)][:1]
        assert order == sorted(order)
        assert all(
            words in " ".join(ADVICE[name].split()) for words in remedy.of("wait:", "stops:")
        )


def test_what_no_file_shows_is_in_the_text():
    memory = code_in("A node without free memory hangs, and nobody fences it")
    assert {*code_in("node-hangs-without-memory")} <= {*memory}
    assert "drbdadm invalidate NAME" in code_in("disk-below-replica")
