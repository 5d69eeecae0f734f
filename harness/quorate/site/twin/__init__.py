"""The twin of a site: its files go in, and a folder with a plan for the lab comes out.

Read `make.py` first. `workloads.py` finds what can be booted, and `machines.py` and `memory.py`
size the lab for it. `cib.py`, `corosync.py` and `drbd.py` translate the files, and `folder.py`
writes them. Each step says in the `Notes` of `notes.py` what it has kept, replaced or left out.
"""
