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
    """Return a pytest file with one test that runs `schedule`, below `comments`."""
    lines = (line for comment in comments for line in textwrap.wrap(one_line(comment), WIDTH))
    when = json.dumps(f"when it meets: {in_words(schedule)}")[1:-1]
    return TEST.format(
        comments="\n".join(f"# {line}" for line in lines),
        name=name,
        when=textwrap.indent(textwrap.fill(when, WIDTH, break_long_words=False), " " * 4),
        steps="\n".join(f"        {_python_expression(step)}," for step in schedule),
    )


def _python_expression(value: object) -> str:
    """Return Python code that makes `value`: a step, a fault, a node, a guest or a constant."""
    match value:
        case Node():
            return f"nodes[{json.dumps(value.name)}]"
        case Guest():
            return f"cluster.topology.guests[{json.dumps(value.name)}]"
        case tuple():
            members = ", ".join(map(_python_expression, value))
            return f"({members})" if len(value) > 1 else f"({members},)"
        case str() | int():
            return json.dumps(value)
    return f"q.{type(value).__name__}({', '.join(_constructor_arguments(value))})"


def _constructor_arguments(value: object) -> Iterator[str]:
    """Yield the code for each field of the dataclass `value` that is not at its default."""
    assert is_dataclass(value)
    for index, field in enumerate(fields(value)):
        if (argument := getattr(value, field.name)) != field.default:
            yield (
                f"{field.name}={_python_expression(argument)}"
                if index
                else _python_expression(argument)
            )
