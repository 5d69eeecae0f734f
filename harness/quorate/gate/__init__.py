"""The gate: a change goes in, and an answer with its page comes out. Read `gate.py` first.

1. `preparing.py` checks the change and makes its twins, without a lab.
2. `choice.py` and `proving.py` choose the tests, and `wanted.py` says which of their runs are
   missing. `reuse.py` finds those that an earlier gate or night has stored.
3. `running.py` lets pytest do the missing runs, as far as `budget.py` has time for them.
4. `answering.py` is a pure function of the results so far. It is asked after each test.
"""
