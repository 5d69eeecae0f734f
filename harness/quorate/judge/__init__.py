"""The judge: pure functions that derive a verdict from the record of a test.

In goes a `Record`. Out comes a `Judgement`: the verdict, its reasons, and the measures.

Read `verdict.py` first. `invariants/` and `objectives.py` find the broken promises, from what
`measures/` derives. `breaches.py` asks `known_causes.toml` for the cause of each. `doubts/` finds
why the record may prove nothing, and `explanation.py` asks which promises that concerns.
"""
