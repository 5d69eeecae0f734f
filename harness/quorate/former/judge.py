"""The judge as version 0.1.0 had it, with sentences instead of findings."""

import json
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

from quorate.files import write_text
from quorate.former.sentences import worded
from quorate.judge.doubts.catalogue import doubts
from quorate.judge.doubts.evidence import writes_at_stake
from quorate.judge.doubts.load import lab_load, too_busy
from quorate.judge.explanation import explained as _explained
from quorate.judge.judgement import Judgement, Outage, Phase, Stored, Verdict
from quorate.judge.measures import outage, phases
from quorate.judge.measures.performance import Performance
from quorate.judge.measures.slowness import slowness
from quorate.judge.objectives import measured, missed
from quorate.record.events import HostLoad
from quorate.record.finding import Finding
from quorate.record.rules.catalogue import explained_by
from quorate.record.rules.first_wording import first_wording
from quorate.record.rules.rule import By
from quorate.record.timeline import Record
from quorate.report.sentences import losses
from quorate.runs.store import VERDICT, WHOLE, NoVerdict, read_verdict

SAME = {"verdict", "reads", "connections", "echoes", "writes", "detections_s", "acknowledged"}
"""What a judgement stores as it did."""


@dataclass(frozen=True)
class Violation:
    """A breach of an invariant, with the evidence in one line."""

    invariant: str
    evidence: str
    sure: bool = False

    def __str__(self) -> str:
        return f"{self.invariant}: {self.evidence}"


def number(finding: Finding) -> str:
    """Return the number of the invariant that is broken."""
    return finding.rule.partition(".")[0]


def evidence(finding: Finding) -> str:
    """Return the sentence of a broken invariant, without its number."""
    return first_wording(finding).removeprefix(f"{number(finding)}: ")


def is_sure(finding: Finding) -> bool:
    """Return whether no lack of processors can cause it."""
    return By.LAB not in explained_by(finding)


def plain(part: Stored | Performance | outage.Outage | phases.Phase) -> dict[str, Any]:
    """Return a judgement or one of its parts as a run with records of format 3 stored it."""
    match part:
        case outage.Outage():
            return plain(Outage.of(part))
        case phases.Phase():
            return plain(Phase.of(part))
        case Performance():
            return asdict(part) | {"gave": _sentences(part.gave)}
        case Judgement():
            return part.model_dump(mode="json", include=SAME) | _in_words(part)
    return part.model_dump(mode="json")


def make_plain(run: Path) -> None:
    """Write each verdict.json of a run with sentences. The objects stay in a file beside it."""
    for file in sorted(run.rglob(VERDICT)):
        with suppress(NoVerdict):
            text = json.dumps(plain(read_verdict(file.parent)), indent=1, ensure_ascii=False)
            file.rename(file.with_name(WHOLE))
            write_text(file, text + "\n")


def _in_words(judged: Judgement) -> dict[str, Any]:
    return {
        "broken": [str(worded(one)) for one in judged.broken],
        "unfit": _sentences(judged.doubts),
        "gaps": [str(worded(gap)) for gap in judged.gaps],
        "causes": _sentences(judged.causes),
        "losses": {
            store: lost if isinstance(lost, str) else losses(lost.model_dump())
            for store, lost in judged.losses.items()
        },
        "limits": [str(worded(one)) for one in judged.limits],
        "performance": [plain(one) for one in judged.performance],
    }


def verdict_of(broken: Iterable[str], unfit: Iterable[str], *, surely: bool) -> Verdict:
    """Return the verdict for these reasons. Unless `surely`, each doubt excuses everything."""
    if not surely and list(unfit):
        return Verdict.INVALID
    return Verdict.FAIL if surely or list(broken) else Verdict.PASS


def doubted(judgement: Judgement) -> tuple[str, ...]:
    """Return the doubts of a judgement, one line each."""
    return tuple(_sentences(judgement.doubts))


def unfit(record: Record) -> Iterator[str]:
    """Yield the doubts about a record, one line each."""
    return map(first_wording, doubts(record))


def host_unfit(loads: Sequence[HostLoad], token_s: float, **limits: float) -> Iterator[str]:
    """Yield why the lab did not get enough processor time, one line each."""
    return map(first_wording, too_busy(loads, token_s, **limits))


def starved(record: Record) -> Iterator[str]:
    """Yield what the hypervisor under this machine took, if too little was left for the lab."""
    return (first_wording(doubt) for doubt in lab_load(record) if doubt.is_of("load.stolen"))


def too_few_writes(record: Record, store: str) -> str | None:
    """Return why there were too few writes to detect a loss, or None."""
    return _of_store(record, store, "unseen.few_writes")


def slow_writes(record: Record, store: str) -> str | None:
    """Return why the store was too slow before the first fault, or None."""
    return _of_store(record, store, "unseen.slow_writes")


def lines(record: Record) -> list[str]:
    """Return each objective with its measured value, one line each."""
    return [str(worded(one)) for one in measured(record)]


def explained(record: Record) -> bool:
    """Return whether the machine's slowness explains each missed limit."""
    return all(_explained(record, finding, ()) for finding in missed(record))


def slowest(record: Record) -> float:
    """Return how many times slower the machine was while a limit was missed, at worst."""
    return max((slowness(record, one.from_s, one.until_s) for one in missed(record)), default=1.0)


def _of_store(record: Record, store: str, rule: str) -> str | None:
    found = (one for one in writes_at_stake(record) if (one.rule, one.subject) == (rule, store))
    return next(map(first_wording, found), None)


def _sentences(findings: Iterable[Finding]) -> list[str]:
    return [first_wording(finding) for finding in findings]
