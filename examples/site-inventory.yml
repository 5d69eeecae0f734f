# An inventory to fill in, for: quorate test smoke --inventory site-inventory.yml
# `quorate inventory USER@NODE` writes one from the cluster itself.
user: admin  # root, or a user who may use sudo without a password
nodes:  # by their names in Pacemaker
  node1: node1.example.net
  node2: node2.example.net
services:  # by their resource ids
  vm_web: {probe: "http://www.example.net/"}
allow: []  # the faults that may be injected, as [move, standby]
