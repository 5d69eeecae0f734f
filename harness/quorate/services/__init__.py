"""The services of a guest: a module for each, and an entry in the list of `catalogue.py`.

A guest's address goes in. Reads and writes come out as acknowledged or refused. Read
`guest_service.py` first; `probes.py` asks the services of a user's own cluster.

The services of a guest: a module for each, and an entry in the list of `catalogue.py`.
"""
