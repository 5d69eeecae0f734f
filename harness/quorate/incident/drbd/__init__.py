"""Why DRBD lost a disk or its peer, or was not promoted.

In go the evidence and a change of DRBD's state, out comes a `Chain`. Read `losses.py` first.
"""
