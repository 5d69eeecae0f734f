"""`quorate check` with files as people have them."""

import io
import json
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from lxml import html
from quorate.errors import Exit, InputError

from suites.checks.selftest.site.example import EXAMPLE, OF_THE_OLD_LAB, edited, found

EDITS = (
    "crm.txt | enabled=true | enabled=false",
    "corosync.conf | sha256 | none",
    "drbd.res | protocol C | protocol B",
    "mail.xml | none | unsafe",
    "corosync.conf | aes256 | none",
)
WANTED = {
    ("fencing-off", 33),
    ("rings-without-key", 7),
    ("replication-asynchronous", 11),
    ("cache-unsafe", 7),
}
SAVED = {
    "windows": lambda text: text.replace("\n", "\r\n").encode("utf-8-sig"),
    "powershell": lambda text: text.encode("utf-16"),
    "tabs": lambda text: text.replace("    ", "\t").rstrip().encode(),
    "mail": lambda text: text.replace("\\\n", "\n").replace("    ", "\xa0").encode(),
    "cat -n": lambda text: "".join(
        f"{n:6}\t{s}\n" for n, s in enumerate(text.split("\n"))
    ).encode(),
    "prompt": lambda text: f"{text}root@east:~# ".replace(
        "\nclone", "\ncrm(live)configure# clone"
    ).encode(),
}


@pytest.mark.parametrize("saved", SAVED.values(), ids=SAVED)
def test_the_form_and_the_name_of_a_file_change_nothing(tmp_path, saved):
    for number, file in enumerate([*edited(tmp_path, *EDITS).iterdir()]):
        file.write_bytes(saved(file.read_text()))
        file.rename(tmp_path / f"copy {number}")
    assert found(tmp_path) == WANTED


@pytest.mark.parametrize("encoding", ["utf-16-le", "utf-16-be", "utf-32", "utf-32-be"])
def test_a_file_in_an_encoding_that_is_not_read_is_named(tmp_path, encoding):
    (edited(tmp_path) / "photo.jpg").write_bytes("The camera of the firm".encode(encoding))
    assert found(tmp_path) == set()
    (tmp_path / "change").write_bytes("pcs property set stonith-enabled=false\n".encode(encoding))
    assert found(tmp_path) == {("not-understood", 1)}
    with pytest.raises(InputError, match="without a byte-order mark; save it as UTF-8"):
        found(tmp_path / "change")


@pytest.mark.parametrize("form", ["gztar", "bztar", "xztar", "zip"])
def test_an_archive_is_read_without_its_logs_and_backups(tmp_path, form):
    folder = edited(
        tmp_path / "in", "corosync.conf.bak | | @corosync.conf", "a.log | | totem {", *EDITS
    )
    archive = tmp_path / shutil.make_archive(tmp_path / "report", form, folder)
    assert found(archive) == WANTED
    (folder / archive.name).write_bytes(archive.read_bytes()[:300])
    assert found(folder) == {*WANTED, ("not-understood", 1)}


def test_what_drbdadm_dumps_does_not_contradict_the_files_that_it_has_read(tmp_path):
    captured = Path(__file__).parents[1] / "captured"
    for name in ("collected.tar.xz", "drbd_info.txt"):  # the second is from crm_report
        shutil.copy(captured / name, tmp_path)
    dump = (captured / "drbd_info.txt").read_text().split("drbd.conf\n")[1].partition("---")[0]
    (tmp_path / "alpha.dump").write_text(dump)
    # This collection is older than the question for the VMs' kernels.
    assert {rule for rule, _ in found(tmp_path)} == {"vm-part-unknown", *OF_THE_OLD_LAB}
    (tmp_path / "bravo.dump").write_text(dump.replace("crc32c", "sha1"))
    assert {rule for rule, _ in found(tmp_path)} - OF_THE_OLD_LAB == {
        "files-differ",
        "vm-part-unknown",
    }


def test_nothing_that_a_file_names_is_run_or_read(tmp_path, quorate):
    script, secret = tmp_path / "agent", tmp_path / "secret"
    script.write_text(f"#!/bin/sh\ntouch {tmp_path}/ran\n")
    script.chmod(0o755)
    secret.write_text("hunter2")
    edits = (
        f"crm.txt | | primitive a lsb:../..{script}\\nprimitive b '$({script})'",
        "crm.txt | | primitive c Dummy passwd=hunter2 '",
        f'drbd.res | net {{ | include "{secret}"; net {{',
        f'cib.xml | | <!DOCTYPE cib [<!ENTITY a SYSTEM "{secret}">]>\\n<cib>&a;</cib>',
    )
    done = quorate("check", edited(tmp_path / "site", *edits))
    assert "If east loses power" in done.out
    assert "hunter2" not in done.out
    assert "drbd-syntax-error" not in done.out
    assert not (tmp_path / "ran").exists()


def test_what_a_part_lacks_is_no_finding(tmp_path):
    (tmp_path / "part").write_text("node a\nprimitive vm VirtualDomain op monitor interval=9")
    assert found(tmp_path) == set()


def test_without_the_programs_the_rest_is_checked(tmp_path, quorate, monkeypatch):
    monkeypatch.setattr("shutil.which", lambda *_, **__: None)
    done = quorate("check", "--json", edited(tmp_path, "crm.txt | | node unseen", *EDITS))
    assert "apt-get install crmsh" in done.out
    assert "cache-unsafe" in done.out


def test_a_file_that_nothing_could_read_is_no_pass(tmp_path, quorate, monkeypatch):
    monkeypatch.setattr("shutil.which", lambda *_, **__: None)
    quorate("check", edited(tmp_path, "crm.txt | | node unseen")).refuses("crmsh", Exit.LAB)


@pytest.mark.parametrize(("level", "status"), [("error", 0), ("note", 1), ("never", 0)])
def test_the_severity_decides_the_exit_status(tmp_path, quorate, level, status):
    folder = edited(tmp_path, EDITS[1], EDITS[4])
    assert quorate("check", folder, "--no-forecast", f"--fail-on={level}").code == status


@pytest.mark.parametrize(
    ("text", "way_out"),
    [
        ("milk, eggs", "cibadmin -Q"),
        ("totem {}\n# quorate: ignore one-ring", "your reason"),
        ("totem {}\n# quorate: ignore one-rings: a bond", "did you mean one-ring?"),
    ],
)
def test_a_file_that_cannot_be_used_gets_one_line(tmp_path, quorate, text, way_out):
    (tmp_path / "file").write_text(text)
    quorate("check", tmp_path / "file").refuses(way_out)


def test_all_forms_have_each_cluster_and_keep_text_as_text(tmp_path, quorate, monkeypatch):
    monkeypatch.chdir(tmp_path)
    bad = edited(tmp_path / "<i> a", EDITS[3])
    done = quorate("check", bad, EXAMPLE, "--json", "--page=page.html", "--sarif=found.sarif")
    first, second = json.loads(done.out)["clusters"]
    assert (first["findings"][0]["line"], len(second["forecast"])) == (7, 5)
    page = html.parse("page.html")
    assert (page.findtext(".//h1"), page.find(".//i")) == (
        "2 clusters: 1 error, 0 warnings",
        None,
    )
    result = json.loads((tmp_path / "found.sarif").read_text())["runs"][0]["results"][0]
    where = result["locations"][0]["physicalLocation"]
    assert where["artifactLocation"]["uri"] == "%3Ci%3E%20a/mail.xml"


def test_what_was_not_read_comes_first(tmp_path, quorate):
    done = quorate("check", "--no-forecast", edited(tmp_path, "drbd.res | | }"))
    first, second, *_ = done.out.splitlines()
    assert "not fully checked" in first
    assert second.startswith(f"  Not read: {tmp_path}/drbd.res:")
    assert (done.code, "nothing found" in done.out) == (Exit.FAILED, False)


@pytest.mark.parametrize("program", ["drbdadm", "crm_simulate"])
def test_a_missing_program_is_told_once_and_is_no_pass(quorate, monkeypatch, program):
    real = shutil.which
    monkeypatch.setattr(
        "shutil.which", lambda n, **where: None if n == program else real(n, **where)
    )
    done = quorate("check", EXAMPLE)
    done.refuses(f"{program} is not installed", Exit.LAB)
    assert done.out.count("is not installed") == 1


def test_standard_input_is_read_and_may_not_be_empty(quorate, monkeypatch):
    drbd = (EXAMPLE / "drbd.res").read_bytes().replace(b"protocol C", b"protocol A")
    monkeypatch.setattr("sys.stdin", io.TextIOWrapper(io.BytesIO(drbd)))
    assert "stdin:11: " in quorate("check", "-").out
    assert quorate("check", "-", EXAMPLE / "corosync.conf").code == Exit.FAILED


@pytest.mark.parametrize("option", ["--page", "--sarif"])
def test_a_file_that_cannot_be_written_is_refused_before_the_work(tmp_path, quorate, option):
    done = quorate("check", EXAMPLE, option, tmp_path / "typo" / "file")
    done.refuses(f"{option} {tmp_path}/typo/file: there is no folder")
    assert not done.out


def test_the_page_begins_with_the_errors_and_needs_no_library_of_the_lab(tmp_path):
    """`make check` installs only the libraries that the Makefile lists."""
    file, mistakes = tmp_path / "page.html", EXAMPLE.with_name("cluster-with-mistakes")
    command = [sys.executable, "-v", "-m", "quorate.cli", "check", mistakes, "--page", file]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    imported = {*re.findall(r"^import '(\w+)'", done.stderr, re.MULTILINE)}
    assert "lxml" in imported
    assert not imported & {"libvirt", "psutil", "pytest", "ruamel", "vl_convert", "fabric"}
    page = html.parse(file).find(".//main")
    assert page.findtext(".//h1").startswith("Cluster example: 3 errors")
    assert "does not fail over" in page.find("header").text_content()
    assert page.find(".//li").text_content().strip().startswith("Error: A node has no fence device")
    assert any(one.text.startswith("Down") for one in page.iterfind(".//b[@class='fail']"))
    assert "cibadmin -Q" in [one.text for one in page.iter("code")]
    assert not re.search("`|<code>", page.text_content())
