"""What a site's CIB says: placement, dependencies, status and SBD.

A `Site` goes in. Each module answers one question about it, such as where a resource may run or
which storage it needs. Read `locations.py` first, then `storage_dependencies.py`.
`scheduler_input.py` makes the CIB that Pacemaker's own scheduler gets.
"""
