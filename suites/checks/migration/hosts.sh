#!/bin/bash
# Runs two libvirtd, "old" and "node", until the input ends. $1 is their folder.
# Start it in new namespaces for processes, mounts and the network.
set -eu
cd "$1"

host() {
    hostname "$1"
    mkdir -p "$1" cache
    for place in /run /etc/libvirt /var/lib/libvirt /var/log/libvirt; do
        mount -t tmpfs -o mode=0755 tmpfs $place
    done
    mkdir /run/lock /var/lib/libvirt/{images,boot}
    mount --bind "$1" /var/lib/libvirt/images
    mount --bind cache /var/cache/libvirt
    cp qemu.conf /etc/libvirt/
    printf 'auth_unix_rw = "none"\nhost_uuid = "%s"\n' "$(< /proc/sys/kernel/random/uuid)" \
        > /etc/libvirt/libvirtd.conf
    libvirtd --daemon --pid-file "$PWD/$1.pid"
    virsh --quiet list
}

mkdir bin # Only a tunnel needs the real ssh.
cat > bin/ssh <<END
#!/bin/bash
[[ \$* != *ExitOnForwardFailure* ]] || exec /usr/bin/ssh -F "$PWD/ssh_config" -vE "$PWD/ssh.log" "\$@"
while [[ \$1 == -* ]]; do case \$1 in -[eolp]) shift 2 ;; *) shift ;; esac; done
[ -e "$PWD/\$1.pid" ] || { echo "ssh: Could not resolve hostname \$1" >&2; exit 255; }
exec nsenter --target "\$(< "$PWD/\$1.pid")" --mount --uts --wdns=/run bash -c "\${*:2}"
END
printf '#!/bin/sh\nexec /usr/bin/scp -O -S "%s" "$@"\n' "$PWD/bin/ssh" > bin/scp
chmod +x bin/*
echo '127.0.0.1 localhost
127.0.0.2 old
127.0.0.3 node' > hosts
mount --bind hosts /etc/hosts
ip link set lo up
for name in old node; do unshare --mount --uts bash -ec "$(declare -f host); host $name" >&2; done
ssh-keygen -q -t ed25519 -N '' -f key
printf '%s\n' "IdentityFile $PWD/key" "UserKnownHostsFile $PWD/known_hosts" > ssh_config
echo "old $(< key.pub)" > known_hosts
printf '%s\n' "HostKey $PWD/key" "AuthorizedKeysFile $PWD/key.pub" 'StrictModes no' 'UsePAM yes' \
    'ListenAddress old' > sshd_config
# shellcheck disable=SC2029 # both hosts have this folder
bin/ssh old "mkdir /run/sshd; /usr/sbin/sshd -f '$PWD/sshd_config'"
touch ssh.log
echo ready
cat
