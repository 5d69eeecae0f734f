"""Faults that the harness injects into the cluster. Each is a value with its own undo.

A fault and a target go in. The fault takes effect, is proved and is lifted, and each step comes out
as an event on the record. Read `fault.py` first, then `inject.py`.

Faults that the harness injects into the cluster. Each is a value with its own undo.
"""
