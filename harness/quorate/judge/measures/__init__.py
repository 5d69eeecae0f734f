"""The measures of a record: outages, their phases, lost writes, and where each guest ran.

Each function takes a `Record`, and returns figures or periods without a verdict. Read `outage.py`
first for what the clients saw, and then `spans.py` for what the nodes did.
"""
