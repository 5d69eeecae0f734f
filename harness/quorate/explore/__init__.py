"""Random schedules of faults: how they are drawn, run, shortened and written as tests.

A topology and a seed go in. The shortest schedule that fails comes out, as a pytest file. Read
`search.py` first, then `state.py`, which knows what a sound cluster must survive.

Random schedules of faults: how they are drawn, run, shortened and written as tests.
"""
