"""How a cluster survives a loss: votes, fencing, DRBD's quorum, and the scheduler's transitions.

Facts about a cluster go in. Out comes why it would not go on, or nothing if it would. `check` and
`monitor` take the facts from files, and `quorate-safe` from running nodes. Read `votes.py` first,
then `fencing.py` and `transitions.py`.

All modules are packed into the one file of `quorate-safe`. So they use only the standard library of
Python 3.9, and no two of them define the same name.
"""
