"""A site: a user's own cluster, known from its files. `check/` is the entry point."""
