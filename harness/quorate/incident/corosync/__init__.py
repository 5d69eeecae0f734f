"""Why a link, a member or the quorum was lost.

In go the evidence and the `Fact` of a loss, out comes a `Chain`. Read `why_lost` in `membership.py`
first.
"""
