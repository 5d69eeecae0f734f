"""`check` and quorate-safe get one state, and must name the same services for each lost node."""

import os
import subprocess
from functools import cache, partial
from tempfile import NamedTemporaryFile

import pytest
from lxml import etree
from quorate.programs.safe import Unanswered, forecast
from quorate.site import tools
from quorate.site.forecast import simulation
from quorate.site.forecast.forecast import power_cuts
from quorate.site.read.files import find
from quorate.site.rules import fencing, quorum, watchdog
from quorate.site.rules.catalogue import RULES
from quorate.site.site import Site, short

from suites.checks.drawn import files
from suites.checks.drawn.draw import draw
from suites.checks.drawn.forecasts import down_by_check, down_by_safe
from suites.checks.selftest.site.example import crm_statements, edited
from suites.checks.selftest.site.test_rules import MISTAKES

pytestmark = pytest.mark.programs
MODULES = {module.__name__ for module in (fencing, quorum, watchdog)}
OF_RULES = [
    (f"{name} {place}", edits.splitlines())
    for name, place, edits in MISTAKES
    if RULES[name].find.__module__ in MODULES and RULES[name].severity == "error"
]
DOWN = {
    "fence_kdump": ["crm.txt | fence_apc | fence_kdump"],
    "external/ssh": ["crm.txt | fence_apc | external/ssh"],
    "a missing device": ["crm.txt | | fencing_topology east: gone west: fence-west"],
    "a stopped device": [
        "crm.txt | | primitive idle stonith:fence_xvm meta target-role=Stopped",
        "crm.txt | | fencing_topology east: idle west: fence-west",
    ],
    "a swapped map": ["crm.txt | plug=1 | pcmk_host_map=east:west"],
    "delay=90": ["crm.txt | pcmk_delay_base=15 | delay=90"],
    "a list of tie breakers": [
        "corosync.conf | two_node: 1 | auto_tie_breaker: 1\\nauto_tie_breaker_node: 1 2"
    ],
}
"""Each leaves the services of east down."""
DIFFERENT = {
    "node-cannot-be-fenced sbd:1": "quorate-safe's check of health sees that no disk is watched",
    "quorum-device-votes-wrong corosync.conf:27": "the device does not start, but votes on paper",
}
"""The mistakes for which the answers differ, each with its reason."""


@pytest.fixture(scope="module", autouse=True)
def _parsed_at_once():
    tools.crmsh(crm_statements([*DOWN.values(), *(edits for _, edits in OF_RULES)]))


def loaded(section, prefix):
    """Yield the lines of corosync-cmapctl."""
    for entry in section.entries:
        key = f"{prefix}.{entry.name}"
        yield from loaded(entry, key) if entry.is_section else [f"{key} (str) = {entry.value}\n"]


def counted(site, ids):
    """Return `corosync-quorumtool -s`, as Corosync 3.1 prints it for the site's file."""
    corosync, device = site.corosync, site.corosync.device_votes
    flags = "2Node" if corosync.two_node and len(ids) == 2 and not device else ""
    flags = "AutoTieBreaker" if corosync.quorum["auto_tie_breaker"].number(0) else flags
    text = f"Expected votes: {site.votes}\nTotal votes: {site.votes}\n"
    text += f"Quorum: {1 if flags == '2Node' else site.votes // 2 + 1}\nFlags: Quorate {flags}\n"
    for node in (one for one in corosync.nodes if one["name"]):
        name, votes = node["name"].value, node["quorum_votes"].number(1)
        text += f"  {ids[name]} {votes} {'A,V,NMW ' * bool(device)}{name}\n"
    return text + f"  0 {device} Qdevice\n" * bool(device)


@cache
def on_file(command, cib, stdin):
    """Many clusters differ only in other files than the CIB."""
    with NamedTemporaryFile(buffering=0) as file:
        file.write(cib)
        environment, words = os.environ | {"CIB_file": file.name}, ["sh", "-c", command]
        return subprocess.run(
            words, input=stdin, env=environment, text=True, capture_output=True, check=False
        )


def ask(site, folder, command, node, stdin):
    """Pacemaker's tools read the CIB in a file. No other command is run."""
    if command.startswith(("crm_mon", "cibadmin", "set -e")):
        done = on_file(command, (folder / "running.cib").read_bytes(), stdin)
        if done.returncode:
            raise Unanswered(done.stderr)
        return done.stdout
    nodes = etree.parse(folder / "running.cib").iterfind("configuration/nodes/node")
    ids = {each.get("uname"): each.get("id") for each in nodes}
    rings = {one["name"].value: one["ring0_addr"].value for one in site.corosync.nodes}
    server = site.corosync.device["net"]["host"].value
    values = [*loaded(site.corosync.quorum, "quorum")]
    for number, entry in enumerate(site.corosync.nodes):
        values += loaded(entry, f"nodelist.node.{number}")
    addresses = [e.value for n in site.corosync.nodes if n["name"].value == node for e in n.entries]
    active = simulation.present(site).active
    own = [one for one in site.resources if (node or site.nodes[0]) in active.get(one.id, ())]
    addresses += [one.params["ip"].text for one in own if one.type == "IPaddr2"]
    vms = [one.id for one in own if one.is_guest]
    answers = {
        "mac address": lambda: "".join(f"<mac address='card-of-{vm}'/>\n" for vm in vms),
        "ip neighbour": lambda: f"{server} dev br0 lladdr card-of-{short(server)} REACHABLE\n",
        "quorumtool": lambda: counted(site, ids),
        "cmapctl": lambda: "".join(values),
        "default/sbd": lambda: "".join(file.read_text() for file in folder.glob(f"{node}/sbd")),
        "getent": lambda: f"{rings.get(server.partition('.')[0], server)} STREAM\n",
        "ip -o address": lambda: "".join(f"inet {each}/24\n" for each in addresses),
        "cat -- ": lambda: "<domain/>",
    }
    return next((answer() for word, answer in answers.items() if word in command), "")


def both(folder):
    """Return what stays down without each node, by `check` and by quorate-safe."""
    site = Site(find(folder))
    cib = etree.fromstring(simulation.present(site).cib)
    cib.set("validate-with", "none")
    (folder / "running.cib").write_bytes(etree.tostring(cib))
    asker = partial(ask, site, folder)
    return (
        {node: down_by_check(power_cuts(site), "power", node) for node in site.nodes},
        {node: down_by_safe(forecast(asker, "lose", node)._asdict()) for node in site.nodes},
    )


@pytest.mark.parametrize("edits", DOWN.values(), ids=DOWN)
def test_both_say_that_the_vm_stays_down(tmp_path, edits):
    by_check, by_safe = both(edited(tmp_path, *edits))
    assert by_check == by_safe
    assert "mail" in by_safe["east"]


def test_the_first_member_in_the_list_of_tie_breakers_goes_on(tmp_path):
    edits = [edit.replace("1 2", "7 2 1") for edit in DOWN["a list of tie breakers"]]
    by_check, by_safe = both(edited(tmp_path, *edits))
    assert by_check == by_safe
    assert ("mail" in by_check["east"], "mail" in by_check["west"]) == (False, True)


@pytest.mark.parametrize(("name", "edits"), OF_RULES, ids=[name for name, _ in OF_RULES])
def test_each_mistake_of_votes_or_fencing(tmp_path, name, edits):
    by_check, by_safe = both(edited(tmp_path, *edits))
    assert (by_check != by_safe) == (name in DIFFERENT), (by_check, by_safe)


@pytest.mark.parametrize(("seed", "number"), [(1, 2), (1, 3), (1, 6), (638023, 61)])
def test_a_drawn_cluster(tmp_path, seed, number):
    """The last has a clone that is promoted nowhere."""
    drawn = draw(seed, number)
    for score in drawn.configuration.xpath("//nvpair[starts-with(@name, 'score_')]"):
        node, owner = score.get("name").removeprefix("score_"), score.getparent().getparent()
        attributes = drawn.configuration.find(f"nodes/node[@uname='{node}']/instance_attributes")
        reported = {"name": f"master-{owner.get('id')}", "value": score.get("value")}
        etree.SubElement(attributes, "nvpair", reported, id=f"reported-{score.get('id')}")
    (tmp_path / "cib.xml").write_bytes(files.cib(drawn.configuration, online=drawn.ids))
    (tmp_path / "corosync.conf").write_text(files.corosync(drawn))
    by_check, by_safe = both(tmp_path)
    assert by_check == by_safe, drawn
