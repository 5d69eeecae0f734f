"""The DRBD resources of a site: their settings, states and handlers."""
