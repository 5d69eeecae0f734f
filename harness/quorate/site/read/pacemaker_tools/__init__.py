"""Read the calls of Pacemaker's own tools.

The words of a call go in, and a change of a `Draft` comes out. Read `calls.py` first: it leads from
each command to the function that follows it. `options.py` parses the words.

Calls of `crm_attribute`, `crm_standby`, `crm_resource` and `cibadmin` in a script.
"""
