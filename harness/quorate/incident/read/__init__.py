"""From logs and archives to the lines around each incident, on one clock."""
