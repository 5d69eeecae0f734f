"""Runs before and after a change, side by side, for `compare`, the gate and the night."""
