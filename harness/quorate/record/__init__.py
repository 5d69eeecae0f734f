"""The record of a test: typed events on one clock.

Observers note events on a `Timeline`, and a `Record` comes out, which is stored and judged. Read
`timeline.py` first. `events/` has the types, and the other modules answer questions about a record:
on power, boots and journal lines.

The record of a test: typed events on one clock.
"""
