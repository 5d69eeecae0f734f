"""Stored runs before and after a change go in; rows that say what is worse come out.

`quorate compare`, the gate and the night use this. Read `comparison.py` first. `outcome.py` and
`both_sides.py` compare the runs of one test, promise by promise (`promises.py`). `answer.py` puts
the rows on a screen, and `page.py` on a page.
"""
