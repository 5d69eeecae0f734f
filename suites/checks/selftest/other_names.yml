# Two nodes on a direct cable, with nothing named or numbered as in the reference plan.
version: 1
networks: {backplane: 10.77.1.0/30}
nodes:
  Node1.example.org:
    {role: data, id: 7, cpus: 1, memory_mib: 1280, addresses: {mgmt: 10.77.0.11, backplane: 10.77.1.1, lan: 10.77.2.11}}
  Node2:
    {role: data, id: 3, cpus: 1, memory_mib: 1280, addresses: {mgmt: 10.77.0.12, backplane: 10.77.1.2, lan: 10.77.2.12}}
guests:
  vm_mail: {resource: p_vm, domain: Mail.2019, volume: r0, address: 10.77.2.21, memory_mib: 128}
volumes:
  r0: {minor: 0, port: 7700, resource: p_drbd}
corosync: {cluster_name: office, two_node: true, rings: [backplane]}
fencing: {delay_s: 5}
ping: {enabled: false}
