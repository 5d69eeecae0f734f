"""The topology of a site: its nodes, timers, settings and services.

A `Site` goes in. The `Topology` that comes out is the same value that a plan gives, so tests and
limits work alike for both. Read `topology.py` first; the other modules fill its parts.
"""
