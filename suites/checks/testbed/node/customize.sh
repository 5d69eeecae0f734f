#!/bin/sh
# Finishes the tree that all nodes share.
set -eu
cd "$1"
: >etc/resolv.conf
rm -f etc/corosync/corosync.conf

chroot . useradd --create-home --shell /bin/bash admin
echo 'admin ALL=(ALL) NOPASSWD: ALL' >etc/sudoers.d/admin
ssh-keygen -q -t ed25519 -N '' -C '' -f ../key
install -D --mode 644 ../key.pub root/.ssh/authorized_keys
install -D --mode 644 ../key.pub home/admin/.ssh/authorized_keys
sed 's/^/* /' etc/ssh/ssh_host_ed25519_key.pub >../known_hosts

cat >etc/systemd/system/kernel-log.socket <<'end'
[Unit]
Description=A pipe in the place of /dev/kmsg, which a container lacks
[Socket]
ListenFIFO=/run/kernel-log
ExecStartPost=ln -sf /run/kernel-log /dev/kmsg
[Install]
WantedBy=sockets.target
end
cat >etc/systemd/system/kernel-log.service <<'end'
[Service]
ExecStart=cat
StandardInput=socket
StandardOutput=journal
end
systemctl --quiet --root "$PWD" enable kernel-log.socket
systemctl --quiet --root "$PWD" disable apache2 apache-htcacheclean redis-server pcsd pcsd-ruby \
    pacemaker corosync corosync-qdevice corosync-qnetd
systemctl --quiet --root "$PWD" mask console-getty timers.target
