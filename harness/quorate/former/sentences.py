"""Results of the judge under the name `harness`: findings are sentences, as in version 0.1.0."""

from collections.abc import Iterator
from dataclasses import replace
from datetime import timedelta
from typing import Any

from quorate.judge.judgement import Gap, Judgement, Outage, Phase, Service
from quorate.judge.measures.performance import Performance
from quorate.judge.measures.write_loss import Losses
from quorate.judge.results import Measured
from quorate.record.finding import Finding
from quorate.record.rules.first_wording import first_wording
from quorate.report.sentences import limit, losses, sentence
from quorate.report.verdicts import known_gap
from quorate.runs.comparison import Comparison, Outcome


class Sentence(str):
    """A text that has the attributes of its finding too, for programs of version 0.2.0."""

    __slots__ = ("_found",)
    _found: object

    def __getattr__(self, name: str) -> Any:
        return getattr(object.__getattribute__(self, "_found"), name)

    def __bool__(self) -> bool:
        return bool(self._found)


class _Judgement(Judgement):
    def __getattribute__(self, name: str) -> Any:
        value = super().__getattribute__(name)
        return worded(value) if name in Judgement.model_fields else value


class _Outage(Outage):
    length = property(lambda self: timedelta(seconds=self.length_s))
    resolution = property(lambda self: timedelta(seconds=self.resolution_s))


class _Phase(Phase):
    length = property(lambda self: timedelta(seconds=self.length_s))
    uncertainty = property(lambda self: timedelta(seconds=self.uncertainty_s))


FORMS: dict[type, Any] = {Judgement: _Judgement, Outage: _Outage, Phase: _Phase}


def worded(value: Any) -> Any:
    """Return a result with a sentence in the place of each finding."""
    if isinstance(value, Finding | Gap | Losses):
        text = Sentence(_as_first_worded(value))
        text._found = value
        return text
    if form := FORMS.get(type(value)):
        return form.model_construct(value.model_fields_set, **vars(value))
    if isinstance(value, Service):
        return value.model_copy(update=worded(vars(value)))
    if isinstance(value, Performance | Comparison | Outcome):
        return replace(value, **worded(vars(value)))
    return _each(value)


def _each(values: Any) -> Any:
    if isinstance(values, Iterator):
        return map(worded, values)
    if type(values) is dict:
        return {key: worded(one) for key, one in values.items()}
    return type(values)(map(worded, values)) if type(values) in (list, tuple) else values


def _as_first_worded(value: Finding | Gap | Losses) -> str:
    found = value.finding if isinstance(value, Gap) else value
    if isinstance(found, Losses):
        return _text(value)
    return _text(value).replace(sentence(found), first_wording(found), 1)


def _text(value: Finding | Gap | Losses) -> str:
    match value:
        case Measured() if "text" not in value.facts:
            return limit(value, met=value.met)
        case Finding() if value.is_of("limit") and "text" not in value.facts:
            return limit(value, met=False)
        case Gap():
            return known_gap(value)
        case Losses():
            return losses(value.model_dump())
    return sentence(value)
