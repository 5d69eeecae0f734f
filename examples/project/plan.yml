# yaml-language-server: $schema=plan.schema.json
# The cluster that the tests of this folder run on. State only what differs from Quorate's reference
# plan; these values are its own.
version: 1
corosync:
  token_ms: 3000
drbd:
  protocol: C
