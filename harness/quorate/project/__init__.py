"""A user's project: its folder, its settings in pytest.ini, and its upgrade.

In go the working folder and the words of a command. Out come the arguments with which pytest
starts, and the project's plan, lab and nodes. Read `launch.py` first.
"""
