"""The Debian tree: Debian 13 in the lab's folder, for a machine that is not Debian 12 or 13.

This package runs before anything is installed, with the standard library alone. So it imports
nothing of `quorate`, and its own modules by relative names.
"""
