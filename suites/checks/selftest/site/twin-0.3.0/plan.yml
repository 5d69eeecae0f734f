# The plan of a twin. The cluster is built from cib.xml, corosync.conf and drbd.res beside it.
# Tests take their waits from the settings here.
# A setting that differs from twin.as_read overrides those files.
version: 1
release: trixie
hardware_timers: true
stack:
- packages
- network
- processor
- twin_membership
- lvm
- twin_drbd
- twin_guests
- twin_resources
nodes:
  east:
    role: data
    id: 1
    votes: 1
    cpus: 1
    memory_mib: 1088
    addresses:
      mgmt: 10.77.0.11
      backplane: 10.77.1.11
      lan: 10.77.2.11
  west:
    role: data
    id: 2
    votes: 1
    cpus: 1
    memory_mib: 1088
    addresses:
      mgmt: 10.77.0.12
      backplane: 10.77.1.12
      lan: 10.77.2.12
guests:
  mail:
    resource: mail
    domain: mail
    volume: mail
    live: false
    prefers: east
    address: 10.77.2.21
    memory_mib: 128
storage: drbd
volumes:
  mail:
    resource: disk
    minor: 0
    primaries: 1
    mount: ''
    size_mib: 256
data_disk_mib: 2048
replication: backplane
corosync:
  cluster_name: example
  rings:
  - backplane
  - lan
  two_node: true
  wait_for_all: true
  token_ms: 3000
  token_coefficient_ms: 650
twin:
  of: example
  replaced:
  - Debian 13 with Pacemaker 3.0, Corosync 3.1 and DRBD 8.4, and the lab's addresses and keys
  - "The lab's small VM with one raw disk: mail"
  - 'fence_virt, with the same targets and delays: fence-east (fence_apc), fence-west (fence_apc)'
  - "The lab's gateway, for each ping target: router"
  left_out:
  - Hardware, bonds, firewalls, other settings of the nodes, and all data
  - "DRBD's handlers: split-brain"
  disks:
    mail:
      error_policy: enospace
  as_read:
    corosync.token_ms: 3000
    corosync.token_coefficient_ms: 650
    drbd.protocol: C
    drbd.fencing: resource-and-stonith
    drbd.on_io_error: detach
    drbd.after_sb_0pri: disconnect
    drbd.after_sb_1pri: disconnect
    drbd.after_sb_2pri: disconnect
    drbd.ping_int_s: 2
    drbd.ko_count: 3
    timings.kvm.drbd_ping_timeout_ds: 5
    timings.kvm.drbd_timeout_ds: 60
    pacemaker.stonith_enabled: true
    pacemaker.no_quorum_policy: stop
    pacemaker.placement_strategy: utilization
    timings.kvm.stonith_timeout_s: 60
    pacemaker.resource_stickiness: 200
    pacemaker.migration_threshold: 1000000
    pacemaker.failure_timeout_s: 0
    ping.attempts: 3
    ping.timeout_s: 2
    timings.kvm.ping_dampen_s: 25
    operations.guest_start_timeout_s: 120
    operations.guest_stop_timeout_s: 180
    operations.guest_monitor_timeout_s: 120
    operations.drbd_start_timeout_s: 120
    operations.drbd_stop_timeout_s: 120
    operations.drbd_monitor_timeout_s: 120
    operations.drbd_promote_timeout_s: 120
    operations.drbd_demote_timeout_s: 120
    operations.drbd_notify_timeout_s: 120
    operations.ping_start_timeout_s: 120
    operations.ping_monitor_timeout_s: 120
    operations.fence_monitor_timeout_s: 120
    operations.guest_monitor_s: 30
    operations.ping_monitor_s: 15
    operations.fence_monitor_s: 3600
    operations.drbd_monitor_promoted_s: 29
    operations.drbd_monitor_unpromoted_s: 31
drbd:
  protocol: C
  fencing: resource-and-stonith
  on_io_error: detach
  after_sb_0pri: disconnect
  after_sb_1pri: disconnect
  after_sb_2pri: disconnect
  ping_int_s: 2
  ko_count: 3
timings:
  kvm:
    drbd_ping_timeout_ds: 5
    drbd_timeout_ds: 60
    stonith_timeout_s: 60
    ping_dampen_s: 25
    calculation_ms: 0.25
    patience_s: 145
    rejoin_patience_s: 325
pacemaker:
  stonith_enabled: true
  no_quorum_policy: stop
  placement_strategy: utilization
  resource_stickiness: 200
  migration_threshold: 1000000
  failure_timeout_s: 0
ping:
  attempts: 3
  timeout_s: 2
  enabled: true
operations:
  guest_start_timeout_s: 120
  guest_stop_timeout_s: 180
  guest_monitor_timeout_s: 120
  drbd_start_timeout_s: 120
  drbd_stop_timeout_s: 120
  drbd_monitor_timeout_s: 120
  drbd_promote_timeout_s: 120
  drbd_demote_timeout_s: 120
  drbd_notify_timeout_s: 120
  ping_start_timeout_s: 120
  ping_monitor_timeout_s: 120
  fence_monitor_timeout_s: 120
  guest_monitor_s: 30
  ping_monitor_s: 15
  fence_monitor_s: 3600
  drbd_monitor_promoted_s: 29
  drbd_monitor_unpromoted_s: 31
fencing:
  devices:
    fence-east:
      targets:
      - east
      delay_s: 15
      delay_max_s: 0
    fence-west:
      targets:
      - west
      delay_s: 0
      delay_max_s: 0
  per_node: false
