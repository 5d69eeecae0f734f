"""What the files and the probes of a site leave open, so that none of it counts as sound.

In goes a `Site`. Out come the lines of "Not checked" (`not_in_files.py`, which to read first), what
the nodes did not answer (`unanswered_probes.py`), and what a mail's gaps excuse (`pasted_text.py`).
"""
