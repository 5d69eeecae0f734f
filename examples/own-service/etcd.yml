guests:
  web: {services: [etcd], memory_mib: 256}
guest_disk_mib: 512
