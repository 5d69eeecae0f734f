"""The doubts: why a record may prove nothing.

Each function takes a `Record`, and yields a `Doubt` for what disturbed the test or blinded an
observer. Read `catalogue.py` first, which lists them all.
"""
