"""Why an operation of a resource failed, or a VM ended.

In go the evidence and the `Fact` of a failure, out comes a `Chain`. Read `why_failed` in
`operations.py` first.
"""
