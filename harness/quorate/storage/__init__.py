"""Where the guests' data lie: a module for each kind of storage.

A storage's own states, events and log lines go in. What they mean for the judge comes out, in the
same terms for all kinds. Read `kind.py` first; `catalogue.py` lists the kinds.

Where the guests' data lie: a module for each kind. `kind.py` has their form.
"""
