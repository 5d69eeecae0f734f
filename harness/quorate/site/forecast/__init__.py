"""What Pacemaker would do after a fault, and why.

A `Site` goes in. For the power cut and the standby of each node, a `Forecast` comes out, with the
fate of each resource. Read `forecast.py` first. It asks `simulation.py`, which runs Pacemaker's own
scheduler. `transition.py` does the same for a change of the configuration, and `what_if.py` for the
CIB of a failed test.
"""
