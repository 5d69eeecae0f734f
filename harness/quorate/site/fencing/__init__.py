"""The fence devices of a site: their levels, their status, and how to call them.

A `Site` goes in. For each node, a `Fencing` comes out: the levels that work, and the defects of the
others. Read `levels.py` first. It fills the rules of `survival/fencing.py` from the site's files.
"""
