"""The fence devices of a site: their levels, their status, and how to call them."""
