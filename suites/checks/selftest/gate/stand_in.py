"""In the place of pytest and the lab: it stores the runs that a gate or a night asks for."""

import json
import re
from collections import Counter
from dataclasses import dataclass, replace
from datetime import datetime
from math import inf
from pathlib import Path

from lxml import etree
from quorate.errors import Exit
from quorate.gate.results import Side
from quorate.judge.judgement import Judgement, Service, Verdict
from quorate.judge.measures.performance import Load, Performance
from quorate.judge.results import Measured
from quorate.record.finding import Finding
from quorate.record.rules import conduct, promises, safety
from quorate.runs import test_file
from quorate.runs.night import night_of
from quorate.runs.request import RunRequest
from quorate.runs.result_file import ResultFile
from quorate.runs.run_folder import make_run, point_latest
from quorate.runs.statement import Statement

from suites.checks.selftest.verdicts import tolerated

VMS = ("shop", "mail", "dns")
SKIPPED = "skipped"
INVALID = Judgement(verdict=Verdict.INVALID)


def judged(*found, vms=VMS, **others):
    """Return the verdict of a test with these measurements and broken promises."""
    limits = [Measured(**dict(one), met=one.value <= one.limit) for one in found if one.limit]
    broken = tuple(one for one in found if not one.limit or one.value > one.limit)
    return Judgement(
        verdict=Verdict.FAIL if broken else Verdict.PASS,
        broken=broken,
        limits=tuple(limits),
        reads=dict.fromkeys(vms, Service()),
        **others,
    )


def outage(seconds, vm="shop"):
    return promises.reads(vm, None, seconds, 45, objective="power_cut.hit")


def resync(seconds, vm="shop"):
    return promises.redundant(vm, None, seconds, 70, objective="power_cut.hit")


def lost(writes):
    return safety.lost("shop.file", losses={"lost": [*range(writes)]})


def refused(vm):
    text = f"drbd{VMS.index(vm)}: Result of promote operation for disk-{vm} on west: error"
    return conduct.line("pacemaker-controld", 1, 1, machines=["west"], text=text)


def thrashing(*found):
    load = Load(free_mib=25, processor_wait=0.3, memory_wait=0.7, disk_wait=0.5)
    level = Performance("memory of east used up", 15, {}, {}, {"east": load}, ())
    return judged(*found, performance=(level,))


def limit(finding, verdict=Verdict.LIMIT):
    return judged().model_copy(update=tolerated(finding, verdict))


PASSED = judged()
STUCK = judged(Finding(rule="expected", facts={"reason": "not in 90 s: shop runs on west"}))
LOGGED = judged(new_lines=(conduct.new_line("cron", machines=["west"], text="oops", key="oops"),))


def store(results, run=None):
    """Store a run in the project, and return its folder."""
    junit = etree.Element("testsuite")
    if not run:
        point_latest(run := make_run(Path("reports").resolve()))
    for test, result in results.items():
        (folder := run / test_file.folder_name(test)).mkdir()
        test_file.write(folder, test_file.About(id=test))
        if result == SKIPPED:
            module, _, name = test.replace(".py::", "::").partition("::")
            case = etree.SubElement(junit, "testcase", classname=module, name=name)
            etree.SubElement(case, "skipped", message="it cannot")
        else:
            (folder / "verdict.json").write_text(result.model_dump_json())
    (run / "junit.xml").write_bytes(etree.tostring(junit))
    return run


def request_in(words):
    """Return the request that arguments of pytest name, while its file is there."""
    [file] = (word.partition("=")[2] for word in words if word.startswith("--quorate-request="))
    return RunRequest(**json.loads(Path(file).read_text()))


@dataclass
class Ended:
    """A process of pytest that has ended at once. The first wait for it may raise `ending`."""

    status: int
    ending: type[BaseException] | None = None

    def wait(self, _=None):
        ending, self.ending = self.ending, None
        if ending:
            raise ending
        return self.status

    def pass_interrupt_on(self):
        pass


class StandIn:
    """`before` and `after` have, by a pattern of tests, the results of their runs in turn.

    `blames` has the rules for which a test fails, by the same pattern. After `results_left`
    results, the gate gets `ending`. `gating` is that of the last gate.
    """

    def __init__(self):
        self.before, self.after, self.blames, self.is_edited = {}, {}, {}, False
        self.runs, self.requests, self.counts = [], [], Counter()
        self.gating, self.packages = None, "the packages of today"
        self.results_left, self.ending = inf, KeyboardInterrupt

    def child(self, module, words, **_):
        return Ended(self(module, words), None if self.results_left else self.ending)

    def __call__(self, _, words, **__):
        self.requests.append(request := request_in(words))
        given = dict(word.split("=", 1) for word in words if "=" in word)
        is_changed = "--quorate-change" in given or self.is_edited
        side = "changed" if is_changed and not request.kept_plan else "unchanged"
        results, has_failed, stops = {}, False, False
        for test in request.chosen or ["test_named[shop]"]:
            if not stops and self.results_left and (result := self._result(side, test)):
                results[test] = result
                self.results_left -= 1
                is_red = result != SKIPPED and not result.verdict.is_green
                has_failed |= is_red and (result.verdict == "fail" or bool(request.run))
                stops |= is_red and "--exitfirst" in words
        self.runs.append((side, [*results], words))
        run = store(results, request.run and Path(request.run))
        if night := night_of(run.parent):
            night.write(run)
        for test, result in results.items():
            self._note(side, test, result, run / test_file.folder_name(test))
        return Exit.FAILED if has_failed else Exit.OK

    def _note(self, side, test, result, folder):
        """Write what the plugin writes beside a verdict."""
        request = self.requests[-1]
        keys = self.gating.result_keys(Side(side), [test], request.fixes) if request.run else {}
        ResultFile(
            test=test,
            key=keys.get(test, "of a night"),
            packages=self.packages,
            began=datetime.now().astimezone(),
            has_ended=True,
            was_observed=result != SKIPPED,
            skipped="it cannot" if result == SKIPPED else "",
        ).write(folder)
        for pattern, rules in self.blames.items():
            if re.search(pattern, test) and result != SKIPPED and result.verdict == "fail":
                Statement(what="It was late.", failed_for=rules).write(folder)

    def first_again(self, pytest_run, *more, **changes):
        """Let a real pytest do the first run that was asked for."""
        with replace(self.requests[0], **changes).passed() as request:
            return pytest_run(*self.runs[0][2], *request, *more)

    def _result(self, side, test):
        table = self.after if side == "changed" else self.before
        results = next((table[key] for key in table if re.search(key, test)), [PASSED])
        self.counts[side, test] += 1
        return results[: self.counts[side, test]][-1]

    @property
    def sides(self):
        return [side for side, _, _ in self.runs]
