"""Logs as people have them: in any format, packed, rotated, cut off, and on other clocks."""

import gzip
import html
import io
import json
import lzma
import os
import random
import re
import tarfile
import textwrap
import zipfile
from email.message import EmailMessage

import pytest
from quorate.errors import Exit
from quorate.incident.explain import MOST_INCIDENTS, explain
from quorate.report.incidents import terminal_lines
from quorate.site.read import walk
from quorate.site.read.files import find

from suites.checks.selftest.incident.logs import BEGIN_S, ISO, STORIES, SYSLOG, explained, log

BUSY = STORIES["a busy mount, Pacemaker 2.0.1"]
CAUSE = '  Cause: the stop of fs on a failed, because the agent on a reported "umount: /srv: target'
RING = "-60 {} corosync: [TOTEM ] A new membership (1.2c) was formed. Members joined: 1\n"
SAVED = {
    "messages.1.gz": lambda text: gzip.compress(text.encode()),
    "messages-20210309.xz": lambda text: lzma.compress(text.encode()),
    "notepad.txt": lambda text: text.replace("\n", "\r\n").encode("utf-8-sig"),
    "powershell.txt": lambda text: text.encode("utf-16"),
    "crashed.log": lambda text: text.replace("\n", "\n\0\0\0").encode(),
    "coloured.log": lambda text: text.replace("notice", "\x1b[0;1;39mnotice").encode(),
    "forum.txt": lambda text: text.replace("\n", " ").encode(),
    "string.json": lambda text: json.dumps(text).encode(),
    "old-mac.txt": lambda text: text.replace("\n", "\r").encode(),
    "french.txt": lambda text: text.replace("Mar ", "déc. ").encode(),
    "latin-1.txt": lambda text: text.replace("Mar ", "déc. ").encode("latin-1"),
    "latin-2.txt": lambda text: text.replace("Mar ", "říj ").encode("iso8859-2"),
    "euc-jp.txt": lambda text: text.replace("Mar ", " 3月 ").encode("euc-jp"),
    "markdown.md": lambda text: re.sub(r"([][_*])", r"\\\1", text).encode(),
    "page.html": lambda text: html.escape(text).replace("\n", "<br>\n").encode(),
    "spaced.txt": lambda text: text.replace("\n", "\n\n").replace(" ", "\xa0").encode(),
    "terminal.txt": lambda text: re.sub(r"(.{80})(?=.)", "\\1\n", text).encode(),
    "quoted-printable.eml": lambda text: mail_of(text, "quoted-printable"),
    "base64.eml": lambda text: mail_of(text, "base64"),
    "mail.eml": lambda text: "\n".join(
        f"> {part}"
        for line in text.splitlines()
        for part in textwrap.wrap(line, 72, break_on_hyphens=False)
    ).encode(),
}


def mail_of(text, encoding):
    (mail := EmailMessage()).set_content("Why was it fenced?")
    mail.add_attachment(text, filename="messages", cte=encoding)
    return mail.as_bytes()


def tar_of(members):
    with tarfile.open(fileobj=(data := io.BytesIO()), mode="w:gz") as tar:
        for name, content in members.items():
            (member := tarfile.TarInfo(name)).size = len(content)
            tar.addfile(member, io.BytesIO(content))
    return data.getvalue()


@pytest.mark.parametrize(
    "form",
    [
        "%FT%T.123456+0530 {node}.example.org {program}[9]: {text}",
        "%a %F %T CET {node} {program}[9]: {text}",
        "Mär %d %T {node} {program}: {text}",
        "févr. %d %T {node} {program}[9]: {text}",
        "dic %d %T {node} {program}[9]: {text}",
        " 3月 %d %T {node} {program}[9]: {text}",
        "окт %d %T {node} {program}[9]: {text}",
        "<29>1 %FT%T.000Z {node} {program} 9 - - {text}",
        "<29>%b %e %T {node} {program}[9]: {text}",
        "syslog.1:4711:%b %e %T {node} {program}[9]: {text}",
        "/var/log/syslog-%b %e %T {node} {program}[9]: {text}",
        "{node}  | %a %F %T +03 {node} {program}[9]: {text}",
        "syslog-4711-%b %e %T {node} {program}[9]: {text}",
        "  4711\t%b %e %T {node} {program}[9]: {text}",
        "%s.123456 {node} {program}[9]: {text}",
        "[ 1%M%S.123456] {node} {program}[9]: {text}",
        "%a %b %e %T %Y {node} daemon.notice {program}[9]: {text}",
        "%b %e %T {node} {program}: [9]: {text}",
        "{node} {program}[9]: {text}",
        "{node} {program}: {text}",
        "%FT%T+01:00, {node}, local4, info, {program}[9]:, {text}",
        "%b %e %T | warning | {node} | {program}[9] | {text}",
        "%F %T;{node};{program}:;{text}",
        "/var/log/messages:%b %e %T {node} {program}[9]: {text}",
        "%b %d %T.250 {node} {program:20}[9] (log_it@log.c:12) \t{text}",
        "%b %d %T [9] {node} {program:>10}: {text}",
    ],
)
def test_each_format_gives_the_same_cause(tmp_path, form):
    (tmp_path / "log").write_text(log(BUSY, form))
    assert explained(tmp_path)[2].startswith(CAUSE)


def test_the_journal_as_json(tmp_path):
    entry = {
        "__REALTIME_TIMESTAMP": f"{BEGIN_S}000000",
        "_HOSTNAME": "b",
        "SYSLOG_IDENTIFIER": "pacemaker-controld",
        "MESSAGE": " notice: Node a state is now lost",
    }
    (tmp_path / "log").write_text(json.dumps(entry))
    assert explained(tmp_path)[1] == "Mar 08 02:00:00 a left the cluster."


@pytest.mark.parametrize("name", SAVED)
def test_each_way_to_save_it_gives_the_same_cause(tmp_path, name):
    (tmp_path / name).write_bytes(SAVED[name](log(BUSY)))
    assert explained(tmp_path / name)[2].startswith(CAUSE)


@pytest.mark.parametrize("encoding", ["utf-16-le", "utf-16-be", "utf-32"])
def test_a_log_in_an_encoding_that_is_not_read_is_named(tmp_path, encoding):
    (tmp_path / "a").write_text(log(BUSY, only="a"))
    assert explain([tmp_path]).account.is_whole
    (tmp_path / "b").write_text(log(BUSY, only="b"), encoding=encoding)
    assert not explain([tmp_path]).account.is_whole
    assert explain([tmp_path]).account.unread[0].endswith("mark; save it as UTF-8")


def test_an_incident_spans_a_rotation_at_new_year(tmp_path):
    lines = log(BUSY, lead_s=1609459195 - BEGIN_S).splitlines(keepends=True)
    (tmp_path / "syslog.1").write_text("".join(lines[:3]))
    (tmp_path / "syslog").write_text("".join(lines[3:]))
    for file in tmp_path.iterdir():
        os.utime(file, (BEGIN_S, BEGIN_S))
    assert "stop of fs on a: failed after 9.0 s" in "\n".join(explained(tmp_path))


@pytest.mark.parametrize(("lead_s", "words"), [(-18000, "18000 s behind"), (47, "47 s ahead")])
@pytest.mark.parametrize("form", [SYSLOG, ISO])
def test_a_clock_is_corrected_by_a_shared_event(tmp_path, form, lead_s, words):
    story = RING.format("a") + RING.format("b") + BUSY
    (tmp_path / "a").write_text(log(story, ISO, only="a"))
    (tmp_path / "b").write_text(log(story, form, only="b", lead_s=lead_s))
    found = explain([tmp_path])
    assert found.incidents[0].chains[0].links[0].at_s == BEGIN_S + 15
    assert f"b is {words}" in found.clocks[0]


def test_it_says_what_the_log_of_one_node_does_not_show(tmp_path):
    (tmp_path / "b").write_text(log(BUSY, only="b"))
    lines = explained(tmp_path)
    assert lines[2] == "  Cause not found. Fetch the log of the DC."
    assert lines[lines.index("Not seen") + 1].startswith("  The logs of a ")


def test_lines_keep_their_numbers_in_a_flood(tmp_path):
    flood = "".join(log(f"5 a app: request {number} failed") for number in range(9000))
    (tmp_path / "log").write_text(flood + log(BUSY))
    assert explain([tmp_path]).incidents[0].chains[0].links[-1].place.line == 9005


def test_archives_within_archives_write_nothing(tmp_path):
    packed = gzip.compress(log(BUSY).encode())
    inner = tar_of({"sos/var/log/messages.gz": packed, f"{tmp_path}/out.gz": packed})
    with zipfile.ZipFile(tmp_path / "all.zip", "w") as archive:
        archive.writestr(f"../..{tmp_path}/sos-a.tar.gz", inner)
    assert explained(tmp_path / "all.zip")[2].startswith(CAUSE)
    assert [file.name for file in tmp_path.iterdir()] == ["all.zip"]


def test_check_reads_archives_within_archives_with_the_same_limits(tmp_path, quorate):
    packed = tar_of({"corosync.conf": b"totem {\n  version: 2\n}\n"})
    for depth in range(2, 5):
        (tmp_path / f"{depth}.tgz").write_bytes(packed := tar_of({"in.tgz": packed}))
    (source,) = find(tmp_path / "3.tgz").sources
    assert source.name == f"{tmp_path}/3.tgz/in.tgz/in.tgz/corosync.conf"
    for command in ("check", "explain"):
        quorate(command, f"{tmp_path}/4.tgz").refuses("is within 3 other archives")


def test_what_cannot_be_read_is_named(tmp_path):
    (tmp_path / "log").write_text(log(BUSY))
    (tmp_path / "log.1.gz").write_text("not packed")
    (tmp_path / "system.journal").write_text("LPKSHHRH")
    lines = [*terminal_lines(explain([tmp_path]))]
    assert lines[2].startswith("  log.1.gz: cannot be read")
    assert "system.journal" in "".join(lines[3:])


def test_too_much_is_refused_by_its_header_or_while_it_is_unpacked(tmp_path, quorate, monkeypatch):
    (member := tarfile.TarInfo("messages")).size = 5 << 30
    (tmp_path / "big.tar").write_bytes(member.tobuf())
    quorate("explain", f"{tmp_path}/big.tar").refuses("over 4 GiB")
    monkeypatch.setattr(walk, "MOST_BYTES", 10**5)
    (tmp_path / "log.gz").write_bytes(gzip.compress(log(BUSY).encode() * 1000))
    quorate("explain", f"{tmp_path}/log.gz").refuses("to unpack")


@pytest.mark.parametrize(
    ("words", "message"),
    [(["none"], "not found"), (["."], "no log"), ([".", "--since=noon"], "write a time")],
)
def test_bad_input_gets_one_line(tmp_path, quorate, monkeypatch, words, message):
    monkeypatch.chdir(tmp_path)
    quorate("explain", *words).refuses(message)


def test_older_incidents_come_with_the_option_that_it_names(tmp_path, quorate):
    hours = range(MOST_INCIDENTS + 2)
    logs = (log(BUSY.replace("/srv", f"/srv{hour}"), ISO, lead_s=3600 * hour) for hour in hours)
    (tmp_path / "log").write_text("".join(logs))
    title, *_, last = explained(tmp_path)
    assert title.startswith("The last 20 of at least 21 incidents")
    until = last.split("'")[1]
    assert quorate("explain", str(tmp_path), "--until", until).out.startswith("2 incidents")


def test_json_and_page_have_the_place_and_keep_text_as_text(tmp_path, quorate):
    (file := tmp_path / "log").write_text(log(BUSY.replace("/srv", "<script>"), ISO))
    done = quorate("explain", str(file), "--json", f"--page={tmp_path}/page.html")
    link = json.loads(done.out)["incidents"][0]["chains"][0]["links"][-1]
    assert (done.code, link["line"], link["time"]) == (Exit.OK, 5, "2021-03-08T02:00:09.000+00:00")
    page = (tmp_path / "page.html").read_text()
    assert "<script>" not in page
    assert all(words in page for words in ("<small>log:5", "&lt;script&gt;", '<svg class="lanes"'))


def test_any_mix_of_lines_is_explained(tmp_path):
    lines, chance = log("\n".join(STORIES.values())).splitlines(), random.Random(1)
    for _ in range(60):
        cut = (line[: chance.randrange(60, 400)] for line in chance.sample(lines, 20))
        (tmp_path / "log").write_text("\n".join(cut))
        assert " in the logs of " in explained(tmp_path)[0]
