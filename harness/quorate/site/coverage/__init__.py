"""What the files and the probes of a site leave open."""
