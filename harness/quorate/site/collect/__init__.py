"""`quorate collect`: fetches the files and the state of running nodes, and changes nothing there.

In go the names of hosts and a `Login`. Out comes a `Visit` for each, with its files and without
their secrets. Read `collect.py` first. The shell scripts beside it are what runs on a node.
"""
