"""What a site's corosync.conf means.

In goes a `Site`. Out come its networks (`networks.py`), the lines that Corosync refuses
(`syntax.py`), and whether quorum survives a loss (`votes.py`). Read `votes.py` first.
"""
