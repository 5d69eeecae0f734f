"""From a plan to a living cluster.

In: an open `Lab` with its plan, and changes. Out: the same lab with a settled cluster, saved as a
checkpoint. Read `living.py` first. `component.py` installs the stack of `fixtures/stack/`.
"""
