"""A twin's test waits for a slow resync only until it has seen its rate."""

from functools import partial

import pytest
from quorate.judge import limits
from quorate.plan.twin import Twin
from quorate.record.events import RedundancyObjective, ResyncSpedUp
from quorate.waiting import Timeout

from suites.checks.selftest.fake_lab import run_with
from suites.checks.selftest.site.twins import twin_of
from suites.checks.selftest.views import replica

PROC = """version: 8.4.11 (api:1/proto:86-101)

 1: cs:SyncTarget ro:Secondary/Primary ds:Inconsistent/UpToDate C r-----
    ns:0 nr:512 dw:512 dr:0 al:8 bm:0 lo:0 pe:1 ua:0 ap:0 ep:1 wo:f oos:{}
\t[>....................] sync'ed:  4.0% (15872/16384)K
 2: cs:Connected ro:Secondary/Primary ds:UpToDate/UpToDate C r-----
    ns:0 nr:96 dw:96 dr:0 al:8 bm:0 lo:0 pe:0 ua:0 ap:0 ep:1 wo:f oos:0
"""
SET = "drbdsetup disk-options 1 --c-min-rate="


class Resync:
    """That of web to bravo. It ends soon if both nodes get a higher rate, unless it hangs."""

    def __init__(self, stage):
        self.stage, self.kib, self.hangs, self.rates = stage, 250, False, []
        self.began_s, self.healthy = stage.clock.now_s, stage.status

    def advance(self):
        left = max(0, 16384 - int(self.kib * (self.stage.clock.now_s - self.began_s)))
        self.stage.lab.shell.answer("^cat /proc/drbd", PROC.format(left))
        copying = replica(
            self.healthy, "bravo", "web", connection="SyncTarget", disk="Inconsistent"
        )
        is_done = (len(self.rates) >= 2 or not left) and not self.hangs
        self.stage.status = self.healthy if is_done else copying

    def check(self, real, node, command, **options):
        answer = real(node, command, **options)
        if command.startswith(SET):
            self.rates.append(f"{node} {command.removeprefix(SET)}")
        return answer

    def waited_s(self, trial):
        trial.recover()
        return self.stage.clock.now_s - self.began_s


@pytest.fixture
def resync(begun, stage, monkeypatch):
    lab, resync = stage.lab, Resync(stage)
    run_with(lab, ("c-min-rate 51200k;", ""))
    monkeypatch.setattr(lab, "plan", lab.plan.model_copy(update={"twin": Twin(of="a cluster")}))
    monkeypatch.setattr(lab.shell, "check", partial(resync.check, lab.shell.check))
    monkeypatch.setattr(begun, "wait_until_served", lambda: None)
    lab.shell.answer(SET)
    stage.acts["cluster status"] = resync.advance
    return resync


def test_the_rate_is_raised_once_it_was_seen_and_then_set_back(resync, begun, stage):
    assert resync.waited_s(begun) == 15
    assert resync.rates == ["alpha 4096k", "bravo 4096k", "alpha 250k", "bravo 250k"]
    [event] = stage.timeline.of(ResyncSpedUp)
    assert (event.volume, event.seen_kib, event.left_kib) == ("web", 250, 13884)


@pytest.mark.parametrize("case", ["stated", "no twin", "refused"])
def test_otherwise_the_whole_resync_is_awaited(resync, begun, stage, case):
    if case == "stated":
        stage.timeline.note(RedundancyObjective(name="cut", guest="web", longest_s=99, stated=True))
    elif case == "no twin":
        stage.lab.plan = stage.plan
    else:
        stage.lab.shell.answer(SET, code=10, stderr="Failure")
    assert resync.waited_s(begun) == 70
    assert not stage.timeline.knows(ResyncSpedUp)


@pytest.mark.parametrize(("kib", "commands"), [(0, 0), (20, 0), (250, 4)])
def test_a_resync_that_stands_still_fails(resync, begun, kib, commands):
    resync.kib, resync.hangs = kib, True
    with pytest.raises(Timeout, match="the cluster is settled"):
        begun.recover()
    assert len(resync.rates) == commands


def test_only_the_user_states_a_time_until_redundancy(tmp_path):
    def required(file):
        *_, last = limits.load(file).power_cut.hit.events_for("mail")
        return last.longest_s, last.stated

    twin_of(tmp_path)
    file = tmp_path / "twin" / "objectives.yml"
    assert required(file) == required(limits.DEFAULT) == (70, False)
    file.write_text("power_cut: {hit: {redundant_again_s: 70}}")
    assert required(file) == (70, True)
