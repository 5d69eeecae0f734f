"""The one clock of an emulated lab: slow while a node works, up to real time while all wait.

The pacer writes the time into a page. QEMU reads it through `preload.c`, the harness through
`lab_time`. In goes how busy the nodes are, and out comes the rate of each tick. Read `page.py`
first, then `policy.py`.

Research calls this adaptive time dilation (Lee, Thuente and Sichitiu, "Integrated Simulation and
Emulation Using Adaptive Time Dilation", SIGSIM PADS 2014).
"""
