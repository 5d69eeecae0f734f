"""Why a node was fenced, was not fenced, or was fenced late.

In go the evidence and the `Fact` of a fencing, out comes a `Chain`. Read `causes.py` first.
"""
