"""The figures of the pages on judging and on stability are those of the code."""

import tomllib
from pkgutil import resolve_name

import pytest
from quorate.existing.requirements import PACEMAKER
from quorate.judge import explanation
from quorate.judge.doubts import load
from quorate.judge.measures import effects
from quorate.judge.measures.outage import SLOW_READ, SLOW_WRITE
from quorate.judge.results import LAST_REQUEST
from quorate.observe import burst, node_agent
from quorate.observe.pace import PROBE_PERIOD
from quorate.observe.read_probe import OWN_VM_TICKS
from quorate.paths import CHECKOUT
from quorate.plan.load import DEFAULT_PLAN, load as load_plan
from quorate.record.events import FORMATS
from quorate.record.observers import AGENTS, READS, WRITES
from quorate.services import http
from quorate.services.catalogue import PACKAGED


def seconds(duration):
    return f"{duration.total_seconds():g} s"


def milliseconds(duration):
    return f"{duration.total_seconds() * 1000:g} ms"


def missing_on(page, statements):
    text = (CHECKOUT / "docs" / page).read_text("utf-8")
    return [statement for statement in statements if statement not in text]


def test_the_clients_of_a_vm_ask_as_often_as_the_manual_says():
    timings = load_plan(DEFAULT_PLAN).timings
    write_periods = f"{timings.kvm.write_period_ms} ms; in emulation {timings.tcg.write_period_ms}"
    statements = [
        f"an inventory | {milliseconds(PROBE_PERIOD)} | {seconds(http.PATIENCE)} |",
        f"own VM | {milliseconds(OWN_VM_TICKS * PROBE_PERIOD)} | {seconds(http.PATIENCE)} |",
        f"to a file | {write_periods} ms | {seconds(SLOW_WRITE)} |",
        f"A silence of more than {seconds(LAST_REQUEST)} counts",
    ]
    assert missing_on("judging.md", statements) == []


@pytest.mark.parametrize("kind", PACKAGED)
def test_the_clients_of_a_server_ask_as_often_as_the_manual_says(kind):
    service = resolve_name(PACKAGED[kind])
    period, slow_write = milliseconds(service.period), SLOW_WRITE * service.terms().patience
    row = "DNS" if kind == "dns" else f"such a server | {period} |"
    statements = [
        f"a database | {period} | {seconds(SLOW_READ)} |",
        f"{row} {seconds(slow_write)}",
    ]
    assert missing_on("judging.md", statements) == []


def test_the_judge_has_the_thresholds_that_the_manual_says():
    statements = [
        f"acknowledged {burst.ENOUGH} writes, but at most {seconds(burst.LONGEST)}.",
        f"DRBD roles every {node_agent.PERIOD_S * 1000:g} ms",
        f"until {effects.LASTING_S:g} s after it is reverted",
        f"within {effects.TOKENS} token timeouts",
        f"over {load.MOST_STRANGERS * 100:g} % of the CPUs for {load.WINDOW_S:g} s",
        f"a delay that began within {explanation.AFTER_S:g} s",
        f"{explanation.FAILOVER_S:g} s more if the load caused a failover",
        f"sent no request for {load.CLIENT_STALL_S:g} s",
        f"The reads have a gap of over {READS.limits.longest_hole_s:g} s",
        f"the writes of {WRITES.limits.longest_hole_s:g} s",
        f"an agent of {AGENTS.limits.longest_hole_s:g} s",
    ]
    assert missing_on("judging.md", statements) == []


def test_the_page_on_stability_has_the_formats_and_versions_of_the_code():
    project = tomllib.loads((CHECKOUT / "pyproject.toml").read_text("utf-8"))["project"]
    statements = [
        f"the formats {FORMATS[0]} to {FORMATS[-1]} ",
        f"Pacemaker {'.'.join(map(str, PACEMAKER))} or later",
        f"Linux with Python {project['requires-python'].removeprefix('>=')} ",
    ]
    assert missing_on("stability.md", statements) == []
