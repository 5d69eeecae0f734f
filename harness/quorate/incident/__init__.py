"""Finds why something has happened to a cluster, for `quorate explain` and for a failed test.

In go log lines and the cluster's configuration, as one `Evidence`. Out come chains: each `Chain`
leads from an effect back to the first cause that a line or a setting shows, and has its fix.

Read `chain.py` and `evidence.py` first. Then `symptoms.py` finds the effects, and the packages
beside it have their causes. `explain.py` does all of that for logs, and `trial/` for a test.
"""
