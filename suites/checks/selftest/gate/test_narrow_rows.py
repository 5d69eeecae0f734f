"""The name that the gate advises for a row accepts no other subject and no other state."""

import re

import pytest
from quorate.compare.answer import how_to_accept, idle_acceptances
from quorate.gate.checked import rows_of_check
from quorate.gate.parts import rows_of_sites
from quorate.runs.rows import Row, Standing, accepted_risks, accepting, row_detail
from quorate.site.check.check import clusters
from quorate.site.check.compare import compare
from quorate.site.site import Site

from suites.checks.selftest.gate.company import company

VMS = {"shop": 1, "dns": 1, "wiki": 1}


def unsafe(vm):
    return f"{vm}.xml", "none", "unsafe"


def banned(vm):
    return "crm.txt", f"-prefers vm-{vm} 50: east", f"-ban vm-{vm} -inf: west"


def forced(vm):
    return "crm.txt", f"/{vm}.xml", f"/{vm}.xml force_stop=true"


def rows_after(folder, name, *edits):
    old, new = company(folder / "old", VMS), company(folder / "new", VMS, *edits)
    needs_forecast = name.startswith("forecast:")
    difference = compare(*clusters([new]), *clusters([old]), forecast=needs_forecast)
    return [row for row in rows_of_check(difference) if row.name == name]


def advised(rows):
    [line] = how_to_accept(rows)
    return accepted_risks(re.findall(r"--accept (\S+)", line)[0].split(","))


def are_open(rows, risks):
    return [row.is_open for row in accepting(rows, risks)]


@pytest.mark.parametrize(
    ("name", "mistake"),
    [("check:cache-unsafe", unsafe), ("forecast:power", banned), ("promise:orderly-stop", forced)],
)
def test_the_advised_name_accepts_only_what_was_shown(tmp_path, name, mistake):
    seen = rows_after(tmp_path / "seen", name, mistake("shop"))
    later = rows_after(tmp_path / "later", name, mistake("shop"), mistake("wiki"))
    assert are_open(seen, advised(seen)) == [False]
    assert not [*idle_acceptances(accepting(seen, advised(seen)), advised(seen))]
    assert are_open(later, advised(seen)) == [True]

    wide = accepted_risks([name])
    assert are_open(later, wide) == [False]
    [remark] = idle_acceptances(accepting(later, wide), wide)
    assert remark.startswith(f"Accepted widely: {name} also covers")
    assert remark.endswith(f"write {later[0].exact_name}")


def test_another_state_has_another_name(tmp_path):
    name = "check:replication-asynchronous"
    edits = {letter: ("drbd.res", "protocol C", f"protocol {letter}") for letter in "AB"}
    seen, later = (rows_after(tmp_path / letter, name, edits[letter]) for letter in "BA")
    assert (are_open(seen, advised(seen)), are_open(later, advised(seen))) == ([False], [True])


def test_another_value_of_an_untested_part_has_another_name(tmp_path):
    def site_with(address):
        return Site(*clusters([company(tmp_path / address, VMS, ("crm.txt", "2.201", address))]))

    old = site_with("2.201")
    seen, later = ([*rows_of_sites(old, site_with(new), None)] for new in ("2.98", "2.99"))
    assert (are_open(seen, advised(seen)), are_open(later, advised(seen))) == ([False], [True])


def test_the_advice_for_a_test_names_each_promise_that_it_has_broken():
    reads, writes, fencing = (
        Row(f"{rule}:cut", Standing.WORSE, "", "test_cut", group="worse:cut")
        for rule in ("limit.reads:hit", "limit.writes:hit", "I6:east")
    )
    assert are_open([reads, writes, fencing], advised([reads, writes])) == [False, False, True]


def test_a_detail_is_one_word_and_loses_no_difference():
    subjects = ["mail,/dev/vg0/swap", "mail,/диск", "mail,/том", "x" * 99 + "a", "x" * 99 + "b"]
    details = [row_detail(subject) for subject in subjects]
    assert (details[0], len({*details})) == ("mail:dev-vg0-swap", len(subjects))
    assert all(re.fullmatch(r"[\w.:-]{1,60}", detail, re.ASCII) for detail in details)
    assert row_detail("east", ["a", "b"]) == row_detail("east", ["b", "a"]) != row_detail("east")
