"""The topology of a site: its nodes, timers, settings and services."""
