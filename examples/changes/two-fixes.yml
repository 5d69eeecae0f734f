title: fence-east names its node, and DRBD waits for the peer's disk
data_nodes: crm_resource -r fence-east -p pcmk_host_list -v east
plan:
  drbd: {protocol: C}
