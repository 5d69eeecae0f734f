"""What a node needs to take over a resource, and what it lacks.

A `Site` goes in, at best with what `quorate collect` saw on its nodes. Out come the reasons why a
resource would not start on a node, or would not be reached there. Read `obstacles.py` first: the
forecast and the rules both ask it. `start_requirements.py` has what a resource needs, and
`unmet_requirements.py` compares that with each node.
"""
