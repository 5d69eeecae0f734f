"""Known mistakes in the files of a site. `catalogue.py` lists the modules."""
