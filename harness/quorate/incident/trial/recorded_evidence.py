"""The record and the folder of a test, as the evidence from which causes are found."""

import re
from collections.abc import Iterator
from io import BytesIO
from pathlib import Path

from quorate.incident.evidence import Evidence
from quorate.incident.inputs import INPUT, Inputs
from quorate.incident.line import NOTICE, Line, message
from quorate.incident.messages import Fact, Kind
from quorate.incident.trial.running_state import votes
from quorate.record.effects import effects_of
from quorate.record.events import ConsoleLine, JournalLine
from quorate.record.power import off
from quorate.record.timeline import Record
from quorate.runs.store import TIMELINE
from quorate.site.drbd.installed_wrappers import PATH
from quorate.site.forecast.what_if import Scheduler
from quorate.site.read.files import Files, find
from quorate.site.read.source import Place

RECORD = Place(TIMELINE)
OF_KERNEL = re.compile(r"\[ *\d+\.\d+\] (.*)")


def evidence_of(record: Record, test: Path, schedule: Scheduler | None) -> Evidence:
    """Return the evidence in `record` and in the folder `test`, on the clock of the record."""
    saved = {file.name: file for file in test.glob("*-pe-*.xml") if INPUT.search(file.name)}
    return Evidence(_lines(record), Inputs(_configuration(test), saved, schedule), _faults(record))


def with_real_paths(fix: str) -> str:
    """Return `fix` with the folder of DRBD's files on a node, instead of a test's copy of them."""
    return re.sub(r"\S+-drbd-conf\.txt", "/etc/drbd.d", fix)


def _lines(record: Record) -> Iterator[Line]:
    """Yield the lines of the nodes' journals, and those of their kernels on the consoles."""
    for entry in record.of(JournalLine):
        level, text = message(entry.who, entry.text, min(entry.priority, NOTICE))
        yield Line(entry.at_s, entry.node, entry.who, level, text, RECORD)
    for shown in record.of(ConsoleLine):  # a panic reaches no journal
        if shown.machine in record.topology.nodes and (
            message_of_kernel := OF_KERNEL.search(shown.text)
        ):
            yield Line(shown.at_s, shown.machine, "kernel", NOTICE, message_of_kernel[1], RECORD)


def _faults(record: Record) -> Iterator[Fact]:
    """Yield each fault for which a node may leave, and each loss of power, as facts."""

    def fact(kind: Kind, at_s: float, node: str, text: str = "") -> Fact:
        """Return a fact of `kind` about `node`, with a log line that stands for the record."""
        return Fact(kind, Line(at_s, node, "quorate", NOTICE, text, RECORD), node, detail=text)

    for fault in record.faults:
        effects = effects_of(record, fault)
        for node in fault.may_be_fenced:
            if effects.fencing != "none" or node in effects.leave:
                yield fact(Kind.FAULT, fault.at_s, node, fault.fault)
    for node in record.topology.nodes:
        yield from (fact(Kind.OFF, from_s, node) for from_s, _ in off(record, node))


def _cib_of_quorate_node(test: Path) -> Path | None:
    """Return the first CIB in the folder `test` that has the quorum, or else the first one."""
    without_quorum = []
    for file in sorted(test.glob("*-cib.txt")):
        if head := re.match(rb"<cib [^>]*", file.read_bytes()):
            if re.search(rb'quorum="(1|true)', head[0]):
                return file
            without_quorum.append(file)
    return without_quorum[0] if without_quorum else None


def _configuration(test: Path) -> Files:
    """Return the files at the end of the test, with the CIB of a node that has the quorum."""
    cib = _cib_of_quorate_node(test)
    paths = [cib] if cib else []
    paths += sorted(test.glob("domain-*.xml"))
    for kind in ("drbd", "corosync"):
        paths += sorted(test.glob(f"*-{kind}-conf.txt"), key=lambda file: file.stat().st_size)[-1:]
    files = Files(test.name, states=[*votes(test)])
    for path in paths:
        files.join(find(path))
    for path in sorted(test.glob("*-fence-peer.txt")):
        if script := path.read_bytes():
            files.read(f"{path.name.removesuffix('-fence-peer.txt')}{PATH}", BytesIO(script))
    return files
