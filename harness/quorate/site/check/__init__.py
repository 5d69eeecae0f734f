"""`quorate check`: applies the rules to a site, and compares two versions of it."""
