"""Reads logs of any form and size.

In go files, folders and archives. Out come the `Line` objects around each incident, on one clock.
Read `periods.py` first. `unpack.py` opens the files, `log.py` scans one, and `formats.py` parses.
"""
