"""What a node needs to take over a resource, and what it lacks."""
