"""A site: a user's own cluster, known from its files. `check.py` is the entry point."""
