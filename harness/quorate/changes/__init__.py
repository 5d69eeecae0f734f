"""Changes of the cluster, and the checkpoints derived by them.

In: a change's file, or one setting. Out: a `Change`, and a checkpoint of the cluster with that
change. Read `change.py` first.
"""
