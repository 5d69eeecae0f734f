"""The votes and the networks of a site's Corosync."""
