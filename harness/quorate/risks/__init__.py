"""The risks that a cluster's owner has accepted, for check, monitor, tests, gate and night."""
