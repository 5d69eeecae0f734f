"""A site: a user's own cluster, known from its files.

Files, or the output of `quorate collect`, go in. Findings, a forecast, fixes and a twin come out.
Read `site.py` first, which all other modules ask, and then `check/`, the entry point.
"""
