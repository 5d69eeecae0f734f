"""What Pacemaker would do after a fault, and why."""
