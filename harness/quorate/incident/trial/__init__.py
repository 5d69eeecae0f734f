"""The cause of a failed test.

In go the test's verdict, its record and its folder. Out comes a `Diagnosis`, which
`report/failure.py` puts into words. Read `diagnosis.py` first; `cause.py` asks the evidence.
"""
