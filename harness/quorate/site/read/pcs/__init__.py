"""The readers of pcs 0.9 to 0.12. Its commands or its output go in, and a `Draft` is filled.

For commands, read `commands.py` first: it leads from each command to the function that follows it.
For the output of `pcs config`, read `text.py` first.
"""
