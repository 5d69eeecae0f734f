"""What a site's CIB says: placement, dependencies, status and SBD."""
