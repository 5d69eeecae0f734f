"""Where a running node differs from its files, from its next boot, or from the other nodes.

In goes a `Site` with what `quorate collect` has fetched. Out come `Drift` values, which the rules
report and the forecast tells as caveats. Read `drift.py` first; `catalogue.py` lists all kinds.
"""
