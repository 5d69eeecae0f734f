"""The acceptance of an existing cluster, through SSH and its own fence devices alone.

In comes an inventory: the nodes' addresses, the services, and the faults that are allowed. Out come
a `Target` for the tests, and a report of how the cluster differs afterwards, with `restore.sh`.

Read `target.py` first, then `guard.py`, through which every fault passes. `faults.py` has the
faults' commands, and `timer.py` reverts a fault if Quorate dies.
"""
