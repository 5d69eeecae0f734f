"""The cluster under test, as observed: snapshots, and conditions over them.

In: a `Target`. Out: snapshots (`status.py`), and waits that end when a `Condition` holds or can no
longer hold (`outlook.py`). Read `cluster.py` first, then `conditions.py`.
"""
