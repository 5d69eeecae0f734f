# Runs in the small host in place of systemd, with the names of checks as arguments.
(
    set -e
    mount /dev/vda2 /var
    mount -o noinit_itable /dev/vde /srv
    mount -t securityfs none /sys/kernel/security
    mount -t cgroup2 none /sys/fs/cgroup
    mount -t tmpfs none /run
    mkdir /dev/shm /run/mount # as after any boot
    ln -s /proc/self/fd /dev/fd
    hostname localhost
    modprobe tun

    # What a user's machine has, and a bare Debian has not.
    modprobe kvm_amd nested=1
    apparmor_parser --replace /etc/apparmor.d/usr.sbin.libvirtd
    echo 'user = "libvirt-qemu"' >> /etc/libvirt/qemu.conf
    for bridge in virbr0 lab-mgmt; do # the second has the name of one in the lab
        ip link add $bridge type bridge stp_state 1 forward_delay 200
    done

    cd /srv
    HOME=/root TERM=dumb PYTHONPATH=/srv/harness:/srv/libraries \
        timeout 3600 python/bin/python3 -u -m suites.checks.kvm_proof.in_small_host "$@"
)
echo "kvm-proof: exit status $?"
