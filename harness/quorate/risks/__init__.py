"""The risks that a cluster's owner has accepted, for check, monitor, tests, gate and night.

In goes `accepted-risks.yml` (`file.py`). Out comes the entry that covers a finding, or why none
does. Read `risk.py` first. Each command says how it names its findings: `site/check/accepted.py`
for the check, `judge/accepted.py` for a test, and `runs/rows.py` for a row of the gate.
"""
