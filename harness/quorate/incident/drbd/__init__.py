"""Why DRBD lost a disk or its peer, or was not promoted."""
