"""Checks of this machine for the needs of a lab.

In: this machine, and a plan. Out: what the machine lacks (`doctor.py`), how quick it is
(`speed.py`), and how many labs it holds (`capacity.py`). Read `doctor.py` first.
"""
