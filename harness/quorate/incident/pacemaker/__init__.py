"""Why Pacemaker moved a resource, left it down, or ran it twice.

In go the logs and the scheduler's inputs, out comes a `Chain`. Read `why_down` in `placement.py`
first.
"""
