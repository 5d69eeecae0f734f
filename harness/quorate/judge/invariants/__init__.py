"""The invariants: the promises that each test checks, whatever its fault.

Each function takes a `Record`, and yields a `Finding` for each breach. It knows no excuse. Read
`catalogue.py` first, which lists them all.
"""
