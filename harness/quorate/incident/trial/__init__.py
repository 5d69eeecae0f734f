"""The cause of a failed test, from its record and its folder."""
