# The lab that plays an existing cluster. No name is that of the reference plan.
version: 1
nodes:
  kvm-a:
    role: data
    id: 7
    cpus: 1
    memory_mib: 1280
    addresses: {mgmt: 10.77.0.11, backplane: 10.77.1.11, lan: 10.77.2.11}
  kvm-b:
    role: data
    id: 3
    cpus: 1
    memory_mib: 1280
    addresses: {mgmt: 10.77.0.12, backplane: 10.77.1.12, lan: 10.77.2.12}
guests:
  intranet: {resource: vm_intranet, volume: r0, prefers: kvm-a, address: 10.77.2.21, memory_mib: 128}
corosync: {cluster_name: office, two_node: true}
fencing: {delay_s: 5}
