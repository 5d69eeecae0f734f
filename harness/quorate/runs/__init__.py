"""Stored runs: their folders in reports/, their verdicts, and the rows that compare them.

In goes the folder of a run. Out come its tests with their judgements, also those of an earlier
release. Read `store.py` first: it has one test's files. `results.py` joins them with junit.xml.
"""
