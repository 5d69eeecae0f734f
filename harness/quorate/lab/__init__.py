"""A lab: a target made of virtual machines on this machine.

In: a plan, and a folder (`state.py`). Out: machines in namespaces of their own (`capsule.py`),
which can be saved and restored (`checkpoint.py`). Read `lab.py` first.
"""

import os

# A user's PATH lacks the folders of root's commands (mke2fs, ip, libvirtd), also after `su`.
os.environ["PATH"] = os.environ.get("PATH", os.defpath) + ":/usr/sbin:/sbin"
