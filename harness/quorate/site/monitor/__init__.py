"""`quorate monitor`: alerts and metrics from the check of a running cluster.

In go the hosts and the accepted risks. Out comes a `Health`, which `report/site_monitor.py` words.
Read `monitor.py` first. `not_tested.py` says what an OK leaves out, and `setup.py` makes the units.
"""
