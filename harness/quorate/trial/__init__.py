"""One test from its first observation to its verdict, without pytest.

In: a `Cluster`, and the faults that a test injects. Out: a stored record and its judgement. Read
`trial.py` first. `outcome.py` waits for what must follow a fault.
"""
