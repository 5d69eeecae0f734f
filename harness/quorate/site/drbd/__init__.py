"""The DRBD resources of a site: their settings, states and handlers.

A `Site` goes in, and facts about its DRBD come out, for the rules and the forecast. Read
`replication.py` first: it joins DRBD's hosts to Pacemaker's nodes.

The DRBD resources of a site: their settings, states and handlers.
"""
