"""The ranking of log lines that no rule explains."""
