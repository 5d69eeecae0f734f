"""How a cluster survives a loss: votes, fencing, DRBD's quorum, and the scheduler's transitions.

`check` and `monitor` fill them from files, and `quorate-safe` from running nodes. They are pure
functions for the standard library of Python 3.9, because they are a part of that program.
"""
