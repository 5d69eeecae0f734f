"""Inputs of `quorate explain`: short stories, and what real clusters have logged."""

import re
import tarfile
import time
from pathlib import Path

from quorate.incident.explain import explain
from quorate.report.incidents import terminal_lines

HERE = Path(__file__).parent
STORIES = dict(
    part.split("\n", 1)
    for name in ("stories.txt", "effects.txt")
    for part in (HERE / name).read_text().split("\n== ")[1:]
)
BEGIN_S = 1615168800
"""2021-03-08 02:00 UTC"""
SYSLOG = "%b %e %T {node} {program}[9]: {text}"
ISO = "%FT%T+00:00 {node} {program}[9]: {text}"


def log(story, form=SYSLOG, *, lead_s=0, only=r"\w+"):
    """Return the lines of a story, or those of one node."""
    return "".join(
        time.strftime(form, time.gmtime(BEGIN_S + lead_s + int(after_s))).format(
            node=node, program=re.sub("^-", "pacemaker-", program), text=words
        )
        + "\n"
        for after_s, node, program, words in re.findall(
            rf"(?m)^(-?\d+) ({only}) (\S+): (.*)", story
        )
    )


def explained(*paths):
    return lines_of(explain(paths))


def lines_of(explanation):
    """Return the lines for a terminal, without the account of the files and the quotes."""
    title, *rest = terminal_lines(explanation)
    return [title, *(line for line in rest[rest.index("") + 1 :] if not re.match(r" {14}\|", line))]


def unpack_incidents(folder):
    """Write a folder for each: the logs and inputs in a crm_report, or what `collect` fetched."""
    with tarfile.open(HERE.parent / "captured" / "incidents.tar.xz") as tar:
        for member in filter(tarfile.TarInfo.isfile, tar):
            (folder / member.name).parent.mkdir(parents=True, exist_ok=True)
            (folder / member.name).write_bytes(tar.extractfile(member).read())
    return folder
