"""The edits of a fix. The same code changes the copy of a cluster's files, and those of a node."""
