"""The command quorate-migrate. It runs on a cluster node, with the standard library alone.

In come a VM on another host and a target for each of its disks. Out come verified copies on this
node, or a refusal before anything has changed.

Read `cli.py` first, then `offline.py` and `live.py`. The docstring of each function in
`cli.COMMANDS` is that command's text in `--help`.
"""
