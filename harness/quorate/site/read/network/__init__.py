"""What sets up a node's network at its next boot.

The lines that collect_network.sh prints go in. For each network program, the `Step`s of a boot come
out: which interface it makes, which port it adds, and any `Flaw` that prevents that. Read
`facts.py` first.

What sets a node's network up at its next boot: the output of collect_network.sh.
"""
