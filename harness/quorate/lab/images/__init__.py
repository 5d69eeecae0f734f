"""Debian images for nodes and guests, built once for all labs.

In: a plan, and the recipes of `fixtures/images/`. Out: a folder for each image, named by the digest
of its inputs. Read `image.py` first. The text of each module that builds is among those inputs.
"""
