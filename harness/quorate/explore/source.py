"""A schedule as a pytest file."""

import json
import textwrap
from collections.abc import Iterator, Sequence
from dataclasses import fields, is_dataclass

from quorate.errors import one_line
from quorate.explore.step import Schedule, in_words
from quorate.plan.elements import Guest, Node

TEST = '''{comments}

import pytest
import quorate as q


@pytest.mark.returns
def test_schedule_{name}(cluster, run_schedule):
    """Given a healthy cluster,
{when},
    then nothing runs twice, no acknowledged write is lost, and each guest comes back.
    """
    nodes = cluster.topology.machines
    run_schedule(
{steps}
    )
'''
WIDTH = 92


def source_of(schedule: Schedule, name: str, comments: Sequence[str]) -> str:
    """Return the text of a file with one test."""
    lines = (line for comment in comments for line in textwrap.wrap(one_line(comment), WIDTH))
    when = json.dumps(f"when it meets: {in_words(schedule)}")[1:-1]
    return TEST.format(
        comments="\n".join(f"# {line}" for line in lines),
        name=name,
        when=textwrap.indent(textwrap.fill(when, WIDTH, break_long_words=False), " " * 4),
        steps="\n".join(f"        {_expression(step)}," for step in schedule),
    )


def _expression(value: object) -> str:
    match value:
        case Node():
            return f"nodes[{json.dumps(value.name)}]"
        case Guest():
            return f"cluster.topology.guests[{json.dumps(value.name)}]"
        case tuple():
            return f"({', '.join(map(_expression, value))}{'' if value[1:] else ','})"
        case str() | int():
            return json.dumps(value)
    return f"q.{type(value).__name__}({', '.join(_arguments(value))})"


def _arguments(value: object) -> Iterator[str]:
    assert is_dataclass(value)
    for place, field in enumerate(fields(value)):
        if (given := getattr(value, field.name)) != field.default:
            yield f"{field.name}={_expression(given)}" if place else _expression(given)
