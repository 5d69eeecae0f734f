"""Why something happened to a cluster: chains of causes, for a test and for an incident."""
