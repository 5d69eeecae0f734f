"""`quorate monitor`: alerts and metrics from the check of a running cluster."""
