"""Readers of the files of a site. Each keeps the line of what it reads, and runs none of it."""
