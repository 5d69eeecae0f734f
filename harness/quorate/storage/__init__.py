"""Where the guests' data lie: a module for each kind. `kind.py` has their form."""
