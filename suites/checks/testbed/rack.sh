#!/bin/bash
# rack.sh TREE: the first process in the test bed's namespaces. All ends with it.
# It makes two networks without a route out, and a disk and a BMC for each folder node*.
set -eu
mount -t sysfs sysfs /sys
mount -t cgroup2 cgroup2 /sys/fs/cgroup
mount -t tmpfs tmpfs /run
mount --bind hosts /etc/hosts
mount --bind ssh_config /etc/ssh/ssh_config

ip link set lo up
for lan in 0 1; do
    ip link add "lan$lan" address "02:88:00:00:0$lan:ff" up type bridge
    ip address add "${NET%.*}.$lan.1/24" dev "lan$lan"
done

for node in node*; do
    number=${node#node}
    mkdir "$node/root" "$node/work"
    mount -t overlay overlay "$node/root" -o "volatile,lowerdir=$1,upperdir=$node/disk,workdir=$node/work"
    ip address add "$NET.2$number/24" dev lan0
    /usr/bin/python3 "${0%/*}/server.py" "$number" "$NET.2$number" "$BMC_PASSWORD" &
done
touch ready
wait
