"""The commands that `check` prints on lines of their own work as they are pasted."""

import re
import shlex
import subprocess
from pathlib import Path

import pytest
from lxml import html
from quorate.report.site_instructions import continued, instructions_in
from quorate.site.fixes import folder
from quorate.site.remedy import for_tool
from quorate.site.rules.catalogue import RULES

from suites.checks.selftest.advice.running import Running
from suites.checks.selftest.site.example import edited

pytestmark = pytest.mark.programs
PING_BAN = "crm.txt | pingd: defined pingd | -inf: not_defined pingd or pingd lte 0"
IPMI = "crm.txt | fence_apc | fence_ipmilan"
SOCKET = "crm.txt | | primitive pdu stonith:fence_apc pcmk_host_map=east:1;west:2 ip=192.0.2.9"
NO_REPEATS = "crm.txt | stonith-max-attempts=INFINITY |"
MANY_DEVICES = [
    f"crm.txt | | primitive s{number} stonith:fence_xvm pcmk_host_list=east op monitor interval=1h"
    for number in range(9)
]


def commands_in(output, rule):
    """Return the commands in the section of the fix for `rule`."""
    [section] = (part for part in output.split("\n\n") if re.match(f"(?s)Fix .*{rule}", part))
    return re.findall(r"(?m)^ {6}(\S.*)", section)


def running_with(tool, tmp_path, *edits):
    """Return a running cluster, and the folder with its files as `tool` leaves them."""
    cluster = Running(tmp_path, edits)
    if tool == "crm":
        return cluster, edited(tmp_path / "text", *edits)
    cluster.type("pcs resource op add mail start timeout=120s")
    return cluster, cluster.files


def paste(cluster, commands, tool, rule):
    assert {command.rpartition("| ")[2].split()[0] for command in commands} == {tool}
    for command in commands:
        cluster.type(command.replace("SWITCH", "pdu"))
    assert (RULES[rule].remarks(cluster.site), cluster.stopped) == ((), set())


@pytest.mark.slow
@pytest.mark.parametrize("tool", ["crm", "pcs"])
@pytest.mark.parametrize(
    ("rule", "edits"),
    [
        ("fencing-gives-up", [NO_REPEATS]),
        ("fence-device-shares-power", [IPMI]),
        ("fence-device-shares-power", [IPMI, "crm.txt | | fencing_topology east: fence-east"]),
    ],
)
def test_they_are_for_the_clusters_tool_and_clear_the_finding(quorate, tmp_path, tool, rule, edits):
    cluster, files = running_with(tool, tmp_path, *edits)
    commands = commands_in(quorate("check", files, "-v", "--no-forecast").out, rule)
    cluster.type(f"crm configure {shlex.join(SOCKET.split()[3:])}")
    paste(cluster, commands, tool, rule)


@pytest.mark.slow
@pytest.mark.parametrize("tool", ["crm", "pcs"])
@pytest.mark.parametrize("is_on_promotion", [False, True])
def test_after_the_ping_fix_a_vm_follows_the_network_and_never_stops_for_it(
    quorate, tmp_path, tool, is_on_promotion
):
    edits = [PING_BAN]
    if is_on_promotion:
        edits += ["crm.txt | connected mail | connected disks"]
        edits += ["crm.txt | rule -inf | rule role=Promoted -inf"]
    cluster, files = running_with(tool, tmp_path, *edits)
    commands = commands_in(quorate("check", files, "--no-forecast").out, "ping-stops-everything")
    paste(cluster, commands, tool, "ping-stops-everything")
    for node in ("east", "west"):
        cluster.type(f"crm_attribute --node {node} --lifetime reboot -n pingd -v 0")
        assert [node for name, node in cluster.active if name == "mail"] == ["west"]


@pytest.mark.parametrize(
    "more",
    [
        "crm.txt | lte 0 | lte 0 or site eq far",
        "crm.txt | lte 0 | lt 2000",  # the node must reach both targets
        "crm.txt | lte 0 | ne 1000",
        "crm.txt | | property symmetric-cluster=false",
        "crm.txt | | location at-home mail 5000: east",  # it would stay there without network
        "crm.txt | | location at-home mail inf: east",
    ],
)
def test_a_ping_ban_that_does_more_gets_no_command_that_deletes_it(quorate, tmp_path, more):
    edited(tmp_path, PING_BAN, more)
    assert commands_in(quorate("check", tmp_path, "--no-forecast").out, "ping-stops") == []


def test_the_wrapper_stands_once_and_its_commands_install_it(quorate, tmp_path):
    edits = "PACEMAKER_3", "crm.txt | =120s | =90s", "drbd.res | -and-stonith | -only"
    output = quorate("check", edited(tmp_path / "cluster", *edits)).out
    assert (
        "Change this first: Give DRBD a working fence-peer handler" in output.partition("\n\n")[0]
    )
    assert output.count("quorate fence-peer") == 1
    write, install = commands_in(output, "handler-misreads-cib")
    assert commands_in(output, "handler-outlasts-promotion") == [write, install]
    *words, redirect, file = shlex.split(write)
    (tmp_path / file).write_text(quorate(*words[1:]).out)
    (sbin := tmp_path / "sbin").mkdir()
    install = install.replace("/usr/local/sbin", str(sbin))
    subprocess.run(["sh", "-c", install], cwd=tmp_path, check=True)
    assert (redirect, (sbin / "fence-peer").stat().st_mode & 0o777) == (">", 0o755)


@pytest.mark.parametrize("inside", [False, True])
def test_a_long_list_is_a_command_that_writes_it(quorate, tmp_path, monkeypatch, inside):
    cluster = edited(tmp_path / "my cluster", *MANY_DEVICES)
    (tmp_path / "new").mkdir()
    (tmp_path / "new/mine.txt").write_text("mine")
    monkeypatch.chdir(cluster if inside else tmp_path)
    output = quorate("check", "." if inside else cluster.name, "-v", "--no-forecast").out
    [command] = commands_in(output, "fence-device-stays-stopped")
    quorate(*shlex.split(command)[1:])
    [fix] = (f for f in folder.read(tmp_path / "new-2").fixes if f.rule.endswith("stays-stopped"))
    assert len(fix.edits) == len(MANY_DEVICES)


def test_the_page_and_the_steps_have_the_commands_of_the_terminal(quorate, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    long_name = "crm.txt | mail-connected | " + "long" * 25
    edited(Path("cluster"), PING_BAN, long_name, NO_REPEATS, IPMI)
    output = quorate("check", "cluster", "-v", "--no-forecast", "--page=page.html").out
    written = commands_in(output, "ping-stops-everything")
    commands = commands_in(output, "fence-device-shares-power")
    blocks = [block.text for block in html.parse("page.html").iterfind(".//pre[@class='command']")]
    assert {*written, *commands} <= {block.replace(" \\\n  ", " ") for block in blocks}
    by_hand = quorate("check", "cluster", "--fixes=new").out.partition("\nBy hand\n")[2]
    for text in (by_hand, Path("new/fixes/steps.md").read_text()):
        assert {*commands} <= {line.strip() for line in text.splitlines()}
    assert (len(written), len(commands)) == (2, 1)


def test_a_shell_joins_the_lines_of_a_printed_command():
    command = "printf '%s\\n' " + " ".join(f'\'<op id="{n}"  name="a b"/>\'' for n in range(9))
    assert "\n" in continued(command)
    first, second = (
        subprocess.check_output(["sh", "-c", c]) for c in (command, continued(command))
    )
    assert first == second


@pytest.mark.parametrize(("tool", "other"), [("pcs", "`crm "), ("crmsh", "`pcs ")])
def test_no_remedy_has_a_command_of_the_other_tool(tool, other):
    remedies = {name: for_tool(rule.instead, tool) for name, rule in RULES.items()}
    del remedies["command-not-pushed"]  # it is about a script of pcs
    assert [name for name, remedy in remedies.items() if other in remedy] == []


def test_each_command_to_type_gets_its_own_line_and_no_code_is_lost():
    for rule in RULES.values():
        instructions = instructions_in(rule.instead)
        sentences = " ".join(text for text, _ in instructions)
        code = re.findall("`(.+?)`", sentences)
        assert not re.search(r"\b[Tt]ype `", sentences), rule.name
        code += (command for _, commands in instructions for command in commands)
        assert sorted(code) == sorted(re.findall("`(.+?)`", rule.instead)), rule.name
