"""What happened to a node itself: its boots, its daemons and their complaints.

In go the evidence, a node and a period, out comes a `Chain`. Read `complaints.py` first: most other
searches end there.
"""
