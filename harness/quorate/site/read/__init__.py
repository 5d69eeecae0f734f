"""The readers of a cluster's files. Each keeps the line of what it reads, and runs none of it.

A path goes in, and a `Configuration` comes out: the CIB, Corosync's and DRBD's settings, and the
definitions of the VMs. `files.py` finds the files and tells their kinds. `configuration.py` gives
each to its reader; read these two first. The texts of crmsh and pcs become steps that fill a
`Draft`, which ends as a `Cib` like any other.
"""
