"""Pacemaker's configuration, filled with the shipped plan, in the form that Pacemaker stores."""

import re
import subprocess
from collections import Counter

import pytest
from lxml import etree
from quorate.fixtures.stack.resources import written_at_election
from quorate.fixtures.stack.templating import render
from quorate.plan.load import load
from quorate.plan.plan import Acceleration
from quorate.site.scheduler_input import ONLINE, add_set


@pytest.fixture(params=Acceleration)
def lab(request, lab):
    """A lab of each acceleration."""
    lab.accel = request.param
    return lab


@pytest.fixture
def cib(lab):
    names: dict[str, object] = {
        "fence_address": "10.77.0.1",
        "fence_key": "/key",
        "ping_target": "10.77.2.1",
    }
    names |= {"elected": {"dc-version": "2.1.5", "stonith-enabled": "false"}}
    return etree.fromstring(render(lab, "cib.xml", **names).encode())


def settings(part, kind="instance_attributes"):
    pairs = part.iterfind(f"{kind}/nvpair")
    return {str(pair.get("name")): str(pair.get("value")) for pair in pairs}


def find(cib, part, name):
    found = cib.find(f".//{part}[@id='{name}']")
    assert found is not None
    return found


def test_no_id_is_given_twice(cib):
    uses = Counter(part.get("id") for part in cib.iter() if part.get("id"))
    assert [name for name, count in uses.items() if count > 1] == []


def test_what_is_constrained_is_there(cib):
    there = {part.get("id") for part in cib.iterfind("resources//*")}
    constraints = cib.findall("constraints/*")
    named = [c.get(key) for c in constraints for key in ("rsc", "with-rsc", "first", "then")]
    assert {name for name in named if name} <= there


def test_what_an_elected_controller_wrote_is_kept():
    crm_config = """<crm_config><cluster_property_set id="cib-bootstrap-options">
      <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-a3f44794f94"/>
      <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
      <nvpair id="cib-bootstrap-options-dc-deadtime" name="dc-deadtime" value="2s"/>
    </cluster_property_set></crm_config>"""
    assert written_at_election(crm_config) == {"dc-version": "2.1.5-a3f44794f94"}
    assert written_at_election("<crm_config/>") == {}


def test_the_options_are_those_of_the_set_that_a_controller_writes(cib):
    options = find(cib, "cluster_property_set", "cib-bootstrap-options")
    names = [option.get("name") for option in options]
    assert names[:2] == ["dc-version", "stonith-enabled"]


def test_every_node_can_be_fenced_and_never_by_itself(cib, plan):
    assert find(cib, "nvpair", "cib-bootstrap-options-stonith-enabled").get("value") == "true"
    for name in plan.nodes:
        device = find(cib, "primitive", f"fence-{name}")
        assert device.get("class") == "stonith"
        assert settings(device)["pcmk_host_list"] == name
        place = find(cib, "rsc_location", f"fence-{name}-elsewhere")
        assert [place.get(key) for key in ("rsc", "node", "score")] == [
            f"fence-{name}",
            name,
            "-INFINITY",
        ]


def test_data_nodes_are_fenced_by_the_arbitrator_while_it_is_there(cib, plan):
    """A device returns to it, however much a resource likes to stay."""
    places = cib.findall(f".//rsc_location[@node='{plan.arbitrator}'][@score='INFINITY']")
    assert [place.get("rsc") for place in places] == [f"fence-{name}" for name in plan.data_nodes]


def test_an_operation_that_is_not_listed_has_a_scaled_time_out(lab, cib):
    [defaults] = cib.findall("op_defaults")
    wanted_s = 20 * lab.timings.agent_scale
    assert settings(defaults, "meta_attributes") == {"timeout": f"{wanted_s:.0f}s"}


def test_concurrent_fencing_is_left_to_pacemaker_unless_the_plan_sets_it(lab):
    names = {"fence_address": "", "fence_key": "", "ping_target": "", "elected": {}}
    assert "concurrent-fencing" not in render(lab, "cib.xml", **names)
    lab.plan = load(settings=["pacemaker.concurrent_fencing=false"])
    assert 'name="concurrent-fencing" value="false"' in render(lab, "cib.xml", **names)


def test_without_quorum_everything_stops(cib):
    assert find(cib, "nvpair", "cib-bootstrap-options-no-quorum-policy").get("value") == "stop"


def test_a_lost_ping_target_stops_nothing(cib, plan):
    rules = cib.findall(".//rule")
    assert len(rules) == len(plan.guests)
    for rule in rules:
        assert (rule.get("role"), rule.get("score")) == ("Promoted", "-1000")
        asked = [(e.get("attribute"), e.get("operation")) for e in rule]
        assert asked == [("pingd", "lt")]


def test_the_arbitrator_holds_no_replica_and_runs_no_guest(cib, plan):
    places = cib.findall(f".//rsc_location[@node='{plan.arbitrator}'][@score='-INFINITY']")
    banned = {place.get("rsc") for place in places}
    assert banned >= {"ping-clone", *plan.guests, *(f"drbd-{name}-clone" for name in plan.guests)}


def test_a_guest_prefers_its_node_less_than_it_likes_to_stay(cib, plan):
    [defaults] = cib.findall("rsc_defaults")
    stay = int(settings(defaults, "meta_attributes")["resource-stickiness"])
    for name, guest in plan.guests.items():
        place = find(cib, "rsc_location", f"{name}-prefers")
        assert (place.get("rsc"), place.get("node")) == (name, guest.prefers)
        assert 0 < int(str(place.get("score"))) < stay


HEAD = {"validate-with": "pacemaker-3.7", "have-quorum": "1"}
HEAD |= dict.fromkeys(("admin_epoch", "epoch", "num_updates"), "0")
REPORTED = {"master-drbd-web": "10000", "master-drbd-shop": "10000", "pingd": "1000"}


def booted(configuration):
    """Return a whole CIB whose nodes have just booted, with up-to-date replicas."""
    cib = etree.Element("cib", HEAD)
    cib.append(configuration)
    status = etree.SubElement(cib, "status")
    for node in configuration.iter("node"):
        state = etree.SubElement(status, "node_state", dict(node.attrib) | ONLINE)
        passing = etree.SubElement(state, "transient_attributes", id=node.get("id"))
        add_set(passing, "instance_attributes", REPORTED)
    return cib


def scheduled(cib, folder):
    """Return the CIB after Pacemaker's scheduler has acted on it, and where web runs."""
    file = folder / "cib.xml"
    file.write_bytes(etree.tostring(cib))
    command = ["crm_simulate", "--simulate", "--in-place", "--xml-file", file]
    text = subprocess.run(command, check=True, capture_output=True, text=True).stdout
    return etree.parse(file).getroot(), re.findall(r"\* web\s.* (\w+)\n", text)[-1]


def test_a_lost_ping_target_outweighs_all_that_holds_a_guest(cib, tmp_path):
    running, node = scheduled(booted(cib), tmp_path)
    running.find(f".//node_state[@uname='{node}']//nvpair[@name='pingd']").set("value", "0")
    assert (node, scheduled(running, tmp_path)[1]) == ("alpha", "bravo")


def test_a_guest_that_fits_only_on_its_node_starts_when_that_is_back(cib, plan, tmp_path):
    find(cib, "nvpair", "web-utilization-memory").set("value", str(plan.nodes["alpha"].guests_mib))
    running, _ = scheduled(booted(cib), tmp_path)
    add_set(running.find(".//node[@uname='alpha']"), "instance_attributes", {"standby": "on"})
    waiting, meanwhile = scheduled(running, tmp_path)
    waiting.find(".//nvpair[@name='standby']").set("value", "off")
    assert (meanwhile, scheduled(waiting, tmp_path)[1]) == ("Stopped", "alpha")


def test_a_node_starts_no_guest_that_its_memory_cannot_hold(cib, plan):
    strategy = find(cib, "nvpair", "cib-bootstrap-options-placement-strategy")
    assert strategy.get("value") == "utilization"
    sizes = {name: part.guests_mib for name, part in plan.nodes.items() if part in plan.data_nodes}
    sizes |= {name: guest.memory_mib for name, guest in plan.guests.items()}
    parts = {str(part.get("id")): part for part in cib.iterfind(".//utilization")}
    assert parts.keys() == {f"{name}-utilization" for name in sizes}
    for name, mib in sizes.items():
        [pair] = parts[f"{name}-utilization"]
        assert (pair.get("name"), pair.get("value")) == ("hv_memory", str(mib))


def test_a_guest_follows_its_primary(cib, plan):
    for name in plan.guests:
        near = find(cib, "rsc_colocation", f"{name}-on-primary").attrib
        after = find(cib, "rsc_order", f"{name}-after-promote").attrib
        clone = f"drbd-{name}-clone"
        assert (near["rsc"], near["with-rsc"], near["with-rsc-role"]) == (name, clone, "Promoted")
        assert near["score"] == "INFINITY"
        assert (after["first"], after["first-action"]) == (clone, "promote")
        assert (after["then"], after["then-action"], after["kind"]) == (name, "start", "Mandatory")


def test_a_replica_set_has_two_sides_and_one_primary(cib, plan):
    for name in plan.guests:
        known = settings(find(cib, "clone", f"drbd-{name}-clone"), "meta_attributes")
        wanted = {"promotable": "true", "promoted-max": "1", "clone-max": "2", "notify": "true"}
        assert known.items() >= wanted.items()


def test_every_operation_has_a_limit_in_whole_seconds(cib):
    operations = cib.findall(".//op")
    assert operations
    for operation in operations:
        assert re.fullmatch(r"[1-9]\d*s", str(operation.get("timeout")))
        assert re.fullmatch(r"\d+s", str(operation.get("interval")))


def test_limits_are_what_the_agents_advise_times_the_scale(lab, cib):
    advised = 90 * lab.timings.agent_scale
    assert find(cib, "op", "web-start").get("timeout") == f"{advised:.0f}s"


def test_intervals_are_what_the_agents_advise_times_their_own_scale(lab, cib):
    advised = 10 * lab.timings.monitor_scale
    assert find(cib, "op", "web-monitor").get("interval") == f"{advised:.0f}s"


def test_the_profiles_own_limits_are_in_force(lab, cib):
    wanted = f"{lab.timings.stonith_timeout_s}s"
    assert find(cib, "nvpair", "cib-bootstrap-options-stonith-timeout").get("value") == wanted
    assert settings(find(cib, "primitive", "ping"))["dampen"] == f"{lab.timings.ping_dampen_s}s"
