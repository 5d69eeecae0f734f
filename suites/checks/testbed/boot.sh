#!/bin/sh
# boot.sh NUMBER: boots one node, with new network cards and an uptime of zero.
#
# A node cannot set this machine's clock, load a module, make a device, raise its priority or its
# limits, or write to /proc/sys. It has no user namespace, so it must run only trusted code.
set -eu
node=node$1
exec </dev/null >>"$node/console.log" 2>&1
echo 0 >"/sys/fs/cgroup/$node/cgroup.procs"
sleep "$(cat firmware_s)"

if [ -e "/run/netns/$node" ]; then
    ip link delete group "$1" || true # the power may have gone before they were made
    ip netns delete "$node"
fi
ip netns add "$node"
ip -n "$node" link set lo up
for lan in 0 1; do
    ip link add "$node-$lan" group "$1" master "lan$lan" up type veth \
        peer "eth$lan" address "02:88:00:00:0$lan:0$1" netns "$node"
    ip -n "$node" address add "${NET%.*}.$lan.1$1/24" dev "eth$lan"
    ip -n "$node" link set "eth$lan" up
done

rm -rf /run/systemd/nspawn/*/"$node"
monotonic_s=$(/usr/bin/python3 -ISc 'import time; print(int(time.monotonic()) - 1)')
IFS=. read -r uptime_s _ </proc/uptime
export SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1
exec nsenter --net="/run/netns/$node" \
    unshare --time --boottime "-$uptime_s" --monotonic "-$monotonic_s" \
    systemd-nspawn --quiet --boot --machine "$node" --directory "$node/root" --console=read-only \
    --keep-unit --register=no --link-journal=no --resolv-conf=off --timezone=off \
    --rlimit=RTPRIO=0 --capability=CAP_NET_ADMIN,CAP_IPC_LOCK \
    --drop-capability=CAP_SYS_TIME,CAP_SYS_MODULE,CAP_MKNOD \
    --drop-capability=CAP_SYS_NICE,CAP_SYS_RESOURCE,CAP_AUDIT_CONTROL
