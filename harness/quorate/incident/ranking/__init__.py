"""Ranks the log lines that no rule explains, by how rare and how grave they are.

In go the lines near an effect, out come the few that a reader should see. Read `novel.py` first.
"""
