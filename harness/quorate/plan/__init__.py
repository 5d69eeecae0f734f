"""The lab as data: nodes, networks, guests and timings, read from a file and checked.

In come a plan's YAML file, profiles and `--set` values. Out comes a frozen `Plan`, from which a lab
is built, and its `Topology`, which tells the tests what the cluster is. A mistake is one line that
names the key and what to write.

Read `plan.py` first, then `load.py`. `topology.py` also describes clusters that have no plan.
"""
