"""A cause is listed also in a long journal, in a busy minute, and among the kernel's reports."""

import pytest
from quorate.incident.explain import explain
from quorate.incident.read import periods

from suites.checks.selftest.incident.test_novel import LOSS, found_in, listed

BUSY = """-3 a sshd: error: maximum authentication attempts exceeded for guest
-3 a sudo: pam_unix(sudo:auth): authentication failure
-2 a CRON: (root) CMD (rotate)
-2 a systemd: Starting fstrim.service
-2 a ntpd: new peer chosen
-1 a exim: queue run begins
-1 a backup: snapshot taken
-1 a rsyslogd: was HUPed
"""
BODY = """CPU: 1 UID: 0 PID: 77 Comm: kworker/1:2 Not tainted 6.12.9
RIP: 0010:worker+0x11/0x90
RAX: 0000000000000000 RBX: ffff888100a3c000
Call Trace:
<IRQ>
exc_invalid_op+0x17/0x70
</IRQ>
Mem-Info:
---[ end trace 0000000000000000 ]---"""
CUT = "------------[ cut here ]------------"
CAUSES = [
    "kernel: acme 0000:04:00.0: firmware went away",
    "kernel: dm-3: discard failed",
    "-execd: notice: app_monitor_5000[7] error output [ app: line 3: probe: command not found ]",
    "ledger: cannot write the journal: Disk quota exceeded",
]


@pytest.fixture(autouse=True, params=[2**22, 0], ids=["small", "large"])
def size(request, monkeypatch):
    monkeypatch.setattr(periods, "SMALL", request.param)


def of_kernel(at_s, *texts):
    return "".join(f"{at_s} a kernel: {line}\n" for text in texts for line in text.split("\n"))


def texts(lines):
    return [line.text for line in lines]


@pytest.mark.parametrize("cause", CAUSES)
def test_a_report_comes_before_nearer_logins_and_jobs(tmp_path, cause):
    assert listed(found_in(tmp_path, f"-600 a {cause}\n{BUSY}{LOSS}"))[0].endswith(cause[-20:])


def test_a_complaint_of_the_second_after_comes_before_them_too(tmp_path):
    assert "discard failed" in listed(found_in(tmp_path, f"{BUSY}{LOSS}0 a {CAUSES[1]}\n"))[-1]


@pytest.mark.parametrize("times", [1, 100])
@pytest.mark.parametrize("cause", CAUSES)
def test_a_complaint_is_listed_hours_before_the_end(tmp_path, cause, times):
    story = "".join(f"{n - 20000} a {cause}\n" for n in range(times))
    found = found_in(tmp_path, story + BUSY)
    assert not found.incidents
    assert cause.endswith([*found.aside, *found.rare][0].text)


def test_an_agent_that_complains_in_each_monitor_is_set_aside_and_its_chatter_is_not(tmp_path):
    chatter = "-execd: notice: web_monitor_5000[8] error output [ 3 workers ]"
    story = "".join(f"{n} a {CAUSES[2]}\n{n} a {chatter}\n" for n in range(-9000, 0, 100))
    (line,) = found_in(tmp_path, story + BUSY).aside
    assert "command not found" in line.text


def test_a_lone_error_hides_no_complaint_of_another_hour_and_brings_no_routine(tmp_path):
    story = f"-30000 a libvirtd: error : no buffer\n-9000 a {CAUSES[1]}\n{BUSY}"
    found = found_in(tmp_path, story)
    assert (len(found.incidents), texts(found.rare)) == (1, ["dm-3: discard failed"])


def test_until_prefers_what_is_near_to_it(tmp_path):
    early = "".join(f"-9000 a {'x' * n}: failed: Permission denied\n" for n in range(1, 10))
    found = found_in(tmp_path, early + "0 a app: it failed\n")
    assert "it failed" not in texts(found.rare)
    assert "it failed" in texts(explain([tmp_path], until_s=found.until_s).rare)


@pytest.mark.parametrize(
    ("before", "first", "after"),
    [
        ([], "list_add double add", []),
        ([CUT], "refcount_t: underflow", ["WARNING: CPU: 1 PID: 77 at lib/a.c:28 put+0xba/0x110"]),
        ([CUT], "WARNING: CPU: 1 PID: 77 at mm/b.c:5 get+0x1a/0x40", ["Modules linked in: drbd"]),
        ([], "app: page allocation failure: order:4", ["app cpuset=/ mems_allowed=0"]),
    ],
)
def test_a_report_of_the_kernel_counts_once_and_hides_no_other_line(tmp_path, before, first, after):
    other = "dm-3: discard failed"
    story = of_kernel(-200, *before, first, *after, BODY, other) + LOSS
    assert [quote.split("]: ", 1)[1] for quote in listed(found_in(tmp_path, story))] == [
        first,
        other,
    ]


def test_of_a_boot_only_real_errors_are_set_aside(tmp_path):
    usual = "Linux version 6.1.0", "ata2: SATA link down (SStatus 0)", "rcu: stall warnings are on"
    error = "I/O error, dev sdc, sector 8"
    assert texts(found_in(tmp_path, of_kernel(0, *usual, error)).aside) == [error]


def test_words_about_the_kernels_memory_are_no_trouble_of_a_disk(tmp_path):
    usual = "Scanning 1 areas for low memory corruption", "Write protecting kernel read-only data"
    error = "device-mapper: thin: switching pool to read-only mode"
    assert texts(found_in(tmp_path, of_kernel(0, *usual, error)).aside) == [error]


def test_a_line_that_names_a_function_begins_no_report(tmp_path):
    lines = "random: called from start+0x2e/0x4f0 early", "acme 0000:04:00.0: firmware went away"
    assert lines[1] in listed(found_in(tmp_path, of_kernel(-9, *lines) + LOSS))[-1]


def test_what_several_daemons_of_pacemaker_say_alike_is_listed_once(tmp_path):
    story = "".join(f"-9 a -{name}: notice: Could not get a name\n" for name in ("based", "attrd"))
    assert len(listed(found_in(tmp_path, story + LOSS))) == 1
