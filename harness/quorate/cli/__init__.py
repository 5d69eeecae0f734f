"""The command `quorate`. It parses the words, calls a package below, and prints the answer.

In go the words of the command line. Out come text or JSON, and an exit status. Read `run.py` first;
`help.py` names the module of each command.
"""
