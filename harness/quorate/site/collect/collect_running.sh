# Functions that print what runs on a node, in the form of collect.sh. They change nothing.
PATH=$PATH:/usr/sbin:/sbin
export LC_ALL=C

answer() {
    name=$1
    shift
    if text=$("$@" 2>/dev/null </dev/null); then
        printf '\0%s\0%s\n' "$name" "$text"
    else
        name=${name##*/}
        printf '\0running/%s.out\0no answer\n' "${name%.*}"
    fi
}

soon() { timeout -k 1 20 "$@"; }

# The exit status of Corosync's tools tells the health, also after a whole answer.
whatever_status() { soon "$@" | grep ''; }

daemons() {
    cat /proc/[0-9]*/comm |
        grep -xE 'corosync|corosync-qdevic|pacemakerd|sbd|libvirtd|virtqemud' | sort -u
}

runs() { printf '%s\n' "$daemons" | grep -qxE "$1"; }

corosync_values() {
    soon corosync-cmapctl | grep -E '^(totem|quorum|nodelist)\.' | grep -v '^totem\.key '
}

packages() {
    set -- pacemaker corosync corosync-qdevice sbd resource-agents drbd-utils qemu-system-x86 \
        qemu-kvm qemu libvirt-daemon
    if command -v dpkg-query >/dev/null; then
        soon dpkg-query -W -f '${db:Status-Status} ${Package} ${Version}\n' "$@" |
            sed -n 's/^installed //p'
    else
        soon rpm -q --qf '%{NAME} %{VERSION}-%{RELEASE}\n' "$@" | grep -v 'not installed'
    fi | grep ''
}

# parse NAME COMMAND...: prints its status, and the line that it names. Its words may be a secret.
parse() {
    program=$1
    shift
    said=$(soon "$@" 2>&1)
    status=$?
    [ $status -lt 124 ] || return
    echo "$program $status $(printf '%s\n' "$said" | grep -oE '[^ :]+\.\w+:[0-9]+' | head -n 1)"
}

# Without DRBD's module, drbdadm would guess the version whose syntax it wants.
drbd_parser() {
    [ -e /etc/drbd.conf ] && { [ -e /proc/drbd ] || modinfo drbd >/dev/null; } || return 0
    parse drbdadm drbdadm sh-resources || return
    [ $status != 0 ] || printf '%s\n' "$said" | tail -n 1 | sed 's/^/resources /'
}

# The test would log that Corosync is exiting, so it gets logs of its own.
corosync_parser() {
    [ -e /etc/corosync/corosync.conf ] && command -v corosync >/dev/null || return 0
    soon unshare --mount true && parse corosync unshare --mount sh -c '
        [ ! -e /dev/log ] || mount -n --bind /dev/null /dev/log
        for logs in /var/log/corosync /var/log/cluster; do
            [ ! -d $logs ] || mount -n -t tmpfs tmpfs $logs
        done
        exec corosync -t'
}

parsers() { [ "$(id -u)" = 0 ] && drbd_parser && corosync_parser; }

what_runs() {
    daemons=$(daemons 2>/dev/null)
    answer running/daemons.out printf %s "$daemons"
    if runs corosync; then
        answer running/corosync-cmapctl.out corosync_values
        answer corosync-quorumtool.txt whatever_status corosync-quorumtool -s
        answer corosync-cfgtool.txt whatever_status corosync-cfgtool -s
    fi
    # Without DRBD's module, drbdsetup would load it.
    if [ -e /proc/drbd ]; then
        answer running/drbd-version.out head -n 1 /proc/drbd
        answer running/drbdsetup-show.out soon drbdsetup show all --show-defaults
    fi
    answer running/own-handlers.out own_handlers
    answer running/parsers.out parsers
    answer running/packages.out packages
    answer running/pacemakerd-features.out soon pacemakerd --features
    answer running/df.out whatever_status df -Pk / /var/lib/pacemaker /var/log /run /dev/shm
    # libvirt keeps what a VM runs with in these files, and needs no daemon to be asked.
    for file in /run/libvirt/qemu/*.xml; do
        name=${file##*/}
        [ ! -e "$file" ] ||
            answer "running/guest-${name%.xml}.out" sed -n '/<domain /,/<\/domain>/p' "$file"
    done
}

# The functions below answer what the cluster's files make Quorate ask.

running_kernel() { echo "running $(uname -r)"; }

kernels() {
    command -v modinfo >/dev/null || return
    running_kernel
    if command -v grubby >/dev/null; then
        echo "default $(soon grubby --default-kernel)"
    else
        cat /etc/default/grub /etc/default/grub.d/*.cfg | sed -n 's/^GRUB_DEFAULT=/default /p'
        sed -n 's/^saved_entry=/saved /p' /boot/grub/grubenv /boot/grub2/grubenv
    fi
    # Without an image in /boot, the kernel comes from outside the machine.
    for image in /boot/vmlinuz-*; do
        [ -e "$image" ] && release=${image#*/vmlinuz-} || release=$(uname -r)
        echo "kernel $release $(modinfo -k "$release" -F version drbd || echo none)"
    done
}

links() { soon ip -o link show; }

routes() { soon ip -4 route show table all scope link; }

resolve() {
    for host; do
        soon getent ahosts -- "$host" >/dev/null
        case $? in 0) echo "known $host" ;; 2) echo "unknown $host" ;; *) return 1 ;; esac
    done
}

# Whether this node has an address of the quorum device's server, or which MAC address has it.
qnetd() {
    soon getent ahosts -- "$1" | awk '$2 == "STREAM" { print $1 }' | while read -r address; do
        own=$(soon ip -o address show to "$address") &&
            other=$(soon ip neighbour show to "$address") || exit
        [ -z "$own" ] || echo own
        printf '%s\n' "$other" | sed -n 's/.* lladdr \([^ ]*\).*/card \1/p'
    done
}

# A path on a file server may hang, so a program looks at them, and not this shell.
paths() {
    soon sh -c 'for path; do
        above=$path
        until [ -e "${above:-/}" ]; do above=${above%/*}; done
        if [ "$above" = "$path" ]; then
            printf "there\t%s\t%s\t%s\n" "$path" "$(readlink -m "$path")" "$(findmnt -no FSTYPE -T "$path" | tail -n 1)"
        elif [ -d "$above" ] && [ ! -x "$above" ]; then printf "hidden\t%s\t\n" "$path"
        else printf "missing\t%s\t%s\n" "$path" "$(readlink -m "$path")"
        fi
    done' sh "$@"
}

# Two digests of each file: as it is, and without comments and the node's own name. `collect`
# replaces each with a number before it writes anything.
digests() {
    soon sh -c 'host=$(uname -n)
    for file; do
        whole=$(sha256sum <"$file") || continue
        bare=$(sed -E "/^\s*(#|$)/d; s/\b${host%%.*}\b//g" "$file" | sha256sum)
        printf "%s %s %s\n" "${whole%% *}" "${bare%% *}" "$file"
    done' sh "$@"
}

units() { soon systemctl show --property=Names,LoadState,ActiveState,UnitFileState -- "$@"; }

sbd_disks() {
    command -v sbd >/dev/null && [ "$(id -u)" = 0 ] || return
    for disk; do
        echo "disk $disk"
        soon sbd -d "$disk" dump || echo unreadable
    done
}

libvirt() { soon virsh --quiet --connect qemu:///system "$@"; }

# With an argument, Pacemaker runs libvirt's daemon. A question must not start it then.
has_libvirt() {
    daemons=$(daemons 2>/dev/null)
    [ -z "${1-}" ] || runs 'libvirtd|virtqemud' || return
    said=$(libvirt --readonly capabilities 2>&1 </dev/null) &&
        answer running/virsh-capabilities.out printf %s "$said" && return
    if ! command -v virsh >/dev/null ||
        printf %s "$said" | grep -qE "socket.*(No such file|Connection refused)"; then
        answer running/virsh-capabilities.out echo absent
    else
        answer running/virsh-capabilities.out false
    fi
    return 1
}

networks() {
    active=$(libvirt --readonly net-list --name) &&
        at_boot=$(libvirt --readonly net-list --name --all --autostart) || return
    printf '%s\n' "$active" | sed -n 's/^./active &/p'
    printf '%s\n' "$at_boot" | sed -n 's/^./autostart &/p'
}

# cpu TYPE XML: only a connection that may write can ask for this comparison.
cpu() {
    printf %s "$2" | libvirt hypervisor-cpu-compare /dev/stdin --virttype "$1" --error 2>&1
    [ $? -le 1 ]
}
