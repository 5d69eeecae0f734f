"""One test from its first observation to its verdict, without pytest."""
