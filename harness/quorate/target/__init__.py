"""The target: the interface to a cluster under test, wherever it runs.

In: a lab, or the inventory of an existing cluster. Out: a shell on each node, and the power and
links as far as the target offers them. Read `target.py` first; it has only protocols.
"""
