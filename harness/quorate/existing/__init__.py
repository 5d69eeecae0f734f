"""The acceptance of an existing cluster, through SSH and its own fence devices alone."""
