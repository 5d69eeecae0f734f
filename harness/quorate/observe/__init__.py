"""The observers. They do not rely on what the cluster reports about itself.

In: a `Target` during a test. Out: typed events on its `Timeline`, also for each gap in what was
seen. Read `observation.py` first: it lists the observers. `observer.py` has their form.
"""
