"""Texts that are no plain YAML, or no plan: refused before anything is guessed."""

import os
from itertools import pairwise

import pytest
from quorate.plan.load import load
from quorate.plan.plain_yaml import DEEPEST, LARGEST_KIB

BOMB = "a: &a [x]\n" + "".join(f"{b}: &{b} [*{a}, *{a}]\n" for a, b in pairwise("abcd"))
ROWS = {
    "empty": ("", "empty, write a mapping with the keys version,"),
    "only a comment": ("# a plan\n", "empty, write a mapping with the keys"),
    "a list": ("- alpha\n", "found ['alpha'], write a mapping with the keys"),
    "a word": ("alpha\n", "found 'alpha', write a mapping with the keys"),
    "an open bracket": ("a: [1\n\nb: 2\n", "line 1: a bracket `[` is not closed or lacks a comma"),
    "an open brace": ("a: {b: 1\n\nb: 2\n", "line 1: a brace `{` is not closed or lacks a comma"),
    "an open quote": ("a: 1\nb: 'x\n\nc: 1\n", "line 2: a quote is not closed, write it"),
    "a backslash": ('a: "\\q"\n', "line 1: a quote is not closed or has a backslash"),
    "two colons": ("a: b: c\n", "line 1: a colon or a blank too many, write each `key: value`"),
    "no colon": ("a: 1\nb\nc: 2\n", "line 2: no colon after the key, write `key: value`"),
    "a blank less": ("a:\n  b: 1\n c: 2\n", "line 3: a blank or a quote too many or too few"),
    "a dash more": ("a: - y\n", "line 1: a dash too many, write `- value` in a line of its"),
    "a comma only": ("a: ,\n", "line 1: a value or a closing bracket is missing"),
    "another mistake": ("a: |x\n", "line 1: no YAML, expected chomping or indentation"),
    "a tab before a key": ("nodes:\n\talpha: 1\n", "line 2: has a tab, write spaces"),
    "a NUL": ("a: 1\nnodes: 1\0\n", "line 2: has the character #x0000, save the file as text"),
    "two documents": ("nodes: 1\n---\nnodes: 2\n", "line 2: a second document begins, write one"),
    "a list as a key": ("? {a: 1}\n: 2\n", "line 1: a key is no word, write `key: value`"),
    "no such date": ("a: 1\nb: 2026-13-01\n", "no such number or date, write"),
    "many digits": (f"release: {'9' * 5000}\n", "no such number or date, write"),
    "many hex digits": (f"release: 0x{'9' * 5000}\n", "release: found a huge number, write book"),
    "a key twice": ("release: a\nrelease: b\n", "line 2: release is written twice, remove one"),
    "a number twice": ("1: a\n1: b\n", "line 2: 1 is written twice, remove one of them"),
    "a key twice below": ("drbd: {protocol: A, protocol: C}\n", "protocol is written twice"),
    "an alias": ("nodes: &all {}\nguests: *all\n", "line 2: has an alias (`*`), write plain"),
    "a merge key": ("<<: *all\n", "line 1: has an alias (`*`), write plain values"),
    "an alias bomb": (BOMB, "line 2: has an alias (`*`), write plain values"),
    "a tag": ("release: !!int 1:30\n", "line 1: has a tag (`!`), write plain values"),
    "a tag of Python": ("a: !!python/name:os.system x\n", "line 1: has a tag (`!`)"),
    "YAML 1.1": ("%YAML 1.1\n---\nrelease: yes\n", "line 1: has a directive (`%`), write plain"),
    "a handle": ("%TAG ! tag:x,1:\n---\nrelease: a\n", "line 1: has a directive (`%`)"),
    "deep": ("[" * 3000, f"line 1: more than {DEEPEST} levels, write fewer"),
    "deep in lines": ("".join(f"{' ' * n}a:\n" for n in range(99)), f"more than {DEEPEST} levels"),
    "large": ("#" * (LARGEST_KIB * 1024 + 1), f"larger than {LARGEST_KIB} KiB, write less"),
    "a number as a key": ("nodes: {1: {}}\n", "nodes.1: YAML reads this as a value; write a name"),
    "yes as a switch": ("drbd: {protocol: yes}\n", "drbd.protocol: found 'yes', write A, B or C"),
    "an octal number": ("guest_disk_mib: 0o1\n", "guest_disk_mib: found 1, write MiB from 256"),
    "sixty seconds": ("guest_disk_mib: 21:20\n", "guest_disk_mib: found '21:20', write MiB"),
    "not a number": ("guest_disk_mib: .nan\n", "guest_disk_mib: found nan, write MiB"),
    "quotes around a number": ('guest_disk_mib: "512"\n', ", without quotes"),
    "a code fence": ("```yaml\nversion: 1\n```\n", "a code fence, remove the lines with ```"),
    "a text for a number": ("guest_disk_mib: '512'\n", "guest_disk_mib: found '512', write MiB"),
    "no value": ("guest_disk_mib:\n", "guest_disk_mib: found no value, write MiB"),
}


@pytest.mark.parametrize(("text", "why"), ROWS.values(), ids=ROWS)
def test_what_is_no_plain_plan_is_refused(up, file, text, why):
    file.write_text(text)
    up("--plan", file).refuses(why)


SAVED = (
    "version: 1  # größer\ncorosync:\n  token_ms:\t5000 \t# schnell\n\t\ndrbd: {ko_count: 2}\t\n"
)


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "latin-1"])
@pytest.mark.parametrize("line_end", ["\n", "\r\n", "\r"], ids=["LF", "CRLF", "CR"])
@pytest.mark.parametrize("last", [True, False], ids=["line end", "no line end"])
def test_a_file_is_read_as_people_save_it(file, encoding, line_end, last):
    text = SAVED if last else SAVED.rstrip()
    file.write_bytes(text.replace("\n", line_end).encode(encoding))
    plan = load(file)
    assert (plan.corosync.token_ms, plan.drbd.ko_count) == (5000, 2)


def test_a_no_break_space_from_a_web_page_is_a_space(file):
    file.write_text("version: 1\ncorosync:\n\xa0 token_ms:\xa05000\n", encoding="utf-8")
    assert load(file).corosync.token_ms == 5000


def test_what_is_no_text_is_refused(up, file):
    file.write_bytes(b"\x81\x01")
    up("--plan", file).refuses("save the file as text in UTF-8")


def test_a_large_file_is_not_even_read(up, file):
    with file.open("wb") as large:
        large.truncate(10**9)
    up("--plan", file).refuses(f"{file}: larger than {LARGEST_KIB} KiB, write less")


def test_a_pipe_is_refused_before_it_is_waited_for(up, file):
    os.mkfifo(file)
    up("--plan", file).refuses(f"{file}: no regular file, name one")


def test_a_loop_of_links_is_refused(up, file):
    file.symlink_to(file)
    up("--plan", file).refuses(f"{file}: cannot be read (Too many levels of symbolic links)")
