"""From the files of a site to those of its twin in the lab. `make.py` has the steps."""
