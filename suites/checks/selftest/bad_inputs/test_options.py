"""Options, environment variables, names and folders that cannot be used."""

import pytest
from quorate.errors import Exit

LONG = "x" * 300
NO_NAME = "write small letters, digits and single dashes"
EMPTY = "an empty path; name a file or a folder"


@pytest.mark.parametrize(
    ("words", "text"),
    [
        (["frobnicate"], "No such command 'frobnicate'; type `quorate -h`"),
        (["--frob"], "No such option: --frob"),
        (["status", "--frob"], "No such option: --frob; type `quorate status -h`"),
        (["status", "extra"], "unexpected extra argument(s) (extra)"),
        (["doctor", "--lab"], "Option '--lab' requires an argument"),
        (["doctor", "--json=yes"], "Option '--json' does not take a value"),
        (["ssh"], "Missing argument 'node'"),
        (["judge", "gone"], "gone: there is no such folder in /"),
        (["report", "/gone"], "/gone: there is no such folder; name the folder of a run"),
        (["compare", "/etc/passwd", "/etc"], "/etc/passwd: is no folder; name the folder"),
        (["compare", "/etc", "/etc"], "/etc: no verdict in it; name the folder of a run"),
        (["compare", "a", "b", "--page", "/gone/x.html"], "/gone/x.html: there is no folder /gone"),
        (["report", "a", "--page", "/etc"], "--page /etc: is a folder; name a file"),
        (["report", "a", "--page", ""], EMPTY),
        (["thaw"], "Missing argument 'moment'"),
        (["up", "--accel", "hvf"], "'hvf' is not one of 'auto', 'kvm', 'tcg'"),
        (["up", "--profile", ""], "--profile : unknown, write one of debian-12"),
        (["up", "--profile", "nope"], "--profile nope: unknown, write one of debian-12"),
        (["up", "--profile", "a\nb"], "--profile a\\nb: unknown, write one of debian-12"),
        (["up", "--profile", "gone/x"], "gone/x: cannot be read (No such file"),
        (["up", "--plan", ""], EMPTY),
        (["up", "--plan", "gone.yml"], "gone.yml: cannot be read (No such file"),
        (["up", "--plan", "a\nb"], "a\\nb: cannot be read"),
        (["up", "--plan", "/"], "/: is no twin; name a plan's file, or type `quorate twin /`"),
        (["up", "--plan", LONG], "cannot be read (File name too long)"),
        (["up", "--plan", "/dev/zero"], "/dev/zero: no regular file, name one"),
        (["doctor", "--plan", "gone.yml"], "gone.yml: cannot be read (No such file"),
        (["doctor", "--lab-dir", ""], EMPTY),
        (["doctor", "--lab-dir", "a%h"], "a%h: write a path of letters, digits, spaces"),
        (["down", "--lab-dir", "a,b"], "a,b: write a path of letters, digits, spaces"),
        (["up", "--lab-dir", 'a"b'], 'a"b: write a path of letters, digits, spaces'),
        (["list", "--lab-dir", "a\nb"], "a\\nb: write a path of letters, digits, spaces"),
        (["doctor", "--lab-dir", LONG], "cannot be used (File name too long)"),
        (["list", "--lab-dir", "/etc/passwd"], "--lab-dir /etc/passwd: is no folder"),
        (["doctor", "--lab-dir", "/etc/passwd/x"], "cannot be used (Not a directory)"),
        (["up", "--lab-dir", "/etc/passwd"], "--lab-dir /etc/passwd: is no folder"),
        (["thaw", "a/b", "--lab-dir", "/etc/passwd/x"], "cannot be used (Not a directory)"),
    ],
    ids=lambda value: " ".join(value)[:40] if isinstance(value, list) else "",
)
def test_what_the_command_line_cannot_use_is_one_line(quorate, words, text):
    quorate(*words).refuses(text)


@pytest.mark.parametrize(
    ("name", "value", "text"),
    [
        ("QUORATE_LAB", "../../t", f"--lab '../../t': {NO_NAME}"),
        ("QUORATE_LAB_DIR", "/etc/passwd", "--lab-dir /etc/passwd: is no folder"),
        ("QUORATE_PLAN", "gone.yml", "gone.yml: cannot be read"),
        ("QUORATE_ACCEL", "hvf", "'hvf' is not one of 'auto', 'kvm', 'tcg'"),
    ],
)
def test_a_variable_is_checked_as_its_option(quorate, monkeypatch, name, value, text):
    monkeypatch.setenv(name, value)
    quorate("up").refuses(text)


@pytest.mark.parametrize(
    "name", ["", "..", "../../t", "a/b", "a" * 41, "images", "Lab", "-a", "a b", "ä", "a\nb"]
)
@pytest.mark.parametrize("command", ["down", "status", "doctor", "up"])
def test_a_labs_name_never_leads_out_of_its_folder(quorate, stopped, tmp_path, name, command):
    done = quorate(command, "--lab-dir", tmp_path / "labs", "--lab", name)
    done.refuses(f"--lab {name!r}: {NO_NAME}")
    assert not stopped
    assert not list(tmp_path.iterdir())


@pytest.mark.parametrize(
    ("setting", "text"),
    [
        ("", "write a key of the plan and its value, as a.b=1"),
        ("token", "write a key of the plan and its value, as a.b=1"),
        ("=1", "write a key of the plan and its value, as a.b=1"),
        ("corosync.=1", "write a key of the plan and its value, as a.b=1"),
        (".".join("a" * 99) + "=1", "write a key of the plan and its value, as a.b=1"),
        ("corosync.token_ms=[", "the value: line 1: a value or a closing bracket is"),
        ("corosync.token_ms=" + "[" * 3000, "the value: line 1: more than 20 levels"),
        ("corosync.token_ms=!!int 1:30", "the value: line 1: has a tag (`!`)"),
        ("corosync.token_ms=&a [*a]", "the value: line 1: has an alias (`*`)"),
        ("corosync.token_ms=%YAML 1.1\n---\n1:30", "line 1: has a directive (`%`)"),
        ("corosync={token_ms: 1, token_ms: 2}", "token_ms is written twice"),
        ("corosync.token_ms=--- 1\n--- 2", "a second document begins, write one"),
        ("corosync.token_ms=\0", "has the character #x0000"),
        ("corosync.token_ms=0x" + "9" * 5000, "found a huge number, write milliseconds"),
        ("corosync.token=1", "corosync.token: unknown key, write token_ms"),
        ("token_ms=1", "token_ms: unknown key, write corosync.token_ms"),
        ("corosync.token_ms=fast", "corosync.token_ms: found 'fast', write milliseconds from"),
        ("corosync=1", "corosync: found 1, write a mapping with the keys token_ms,"),
        ("pacemaker.stonith_enabled=no", "found 'no', write true or false"),
        ("guests.web.prefers=arbiter", "guests.web.prefers: no data node 'arbiter'"),
        ("drbd.protocol=", "drbd.protocol: found no value, write A, B or C"),
        ("timings.kvm.agent_scale=.nan", "timings.kvm.agent_scale: found nan, write a factor"),
    ],
    ids=lambda text: text[:30],
)
def test_a_setting_that_cannot_be_used_is_named(up, setting, text):
    up("--set", setting).refuses(text)


@pytest.mark.parametrize("words", [[], ["gate"], ["fault"]], ids=["quorate", "gate", "fault"])
def test_help_goes_to_standard_error_when_nothing_was_asked_for(quorate, words):
    done = quorate(*words)
    assert done.code == Exit.USAGE
    assert done.err.startswith(" ".join(["Usage: quorate", *words]))
    assert len(done.err.splitlines()) > 5
