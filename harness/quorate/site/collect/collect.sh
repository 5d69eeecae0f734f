# Prints the files of a node, each after its name between two zero bytes. It changes nothing.
PATH=$PATH:/usr/sbin:/sbin
export LC_ALL=C

output() {
    name=$1
    shift
    text=$("$@" 2>/dev/null </dev/null) && printf '\0%s\0%s\n' "$name" "$text"
}

# Succeeds for a file that can be read. Names one that cannot, or the folder that hides it.
readable() {
    [ -f "$1" ] && [ -r "$1" ] && return
    path=$1
    until [ -e "${path:-/}" ]; do path=${path%/*}; done
    if [ ! -r "${path:-/}" ] || { [ -d "$path" ] && [ ! -x "$path" ]; }; then
        output unreadable.txt printf %s "$path"
    fi
    return 1
}

files() {
    for file; do
        readable "$file" || continue
        output "${file#/}" cat "$file" || output unreadable.txt printf %s "$file"
    done
}

# The kernel knows each bridge, whatever has made it. Its delay is in hundredths of a second.
bridge() {
    [ "$(cat "$1/stp_state")" = 1 ] && echo STP=on || echo STP=off
    echo "DELAY=$(($(cat "$1/forward_delay") / 100))"
}

# The other files that DRBD includes, and those with a resource that it may have been meant to.
other_drbd_files() {
    cat /etc/drbd.conf /etc/drbd.d/*.conf /etc/drbd.d/*.res |
        sed -n 's/^\s*include\s*"\([^"]*\)".*/\1/p' | grep '^/' |
        { cat; echo /etc/drbd.d/* /etc/drbd.d/*/*; } | while read -r patterns; do
        # shellcheck disable=SC2086
        grep -lsE '^\s*(resource\s+\S+|common)\s*(\{|$)' $patterns </dev/null
    done | grep -vE '/etc/drbd.d/[^/]*\.(conf|res)$' | sort -u
}

handlers() {
    cat /etc/drbd.conf /etc/drbd.d/*.conf /etc/drbd.d/*.res | sed 's/#.*//' |
        grep -oE '(fence-peer|after-resync-target|split-brain)\s+"?/[^ ";]+' | grep -o '/.*' |
        sort -u
}

is_wrapper() { grep -qs "^# DRBD's fence-peer handler: runs crm-fence-peer" "$1"; }

# Runs no handler. A script needs its interpreter, whose name a Windows line end would lengthen.
can_run() {
    [ -f "$1" ] && [ -x "$1" ] && [ -s "$1" ] || return
    [ -r "$1" ] && [ "$(head -c 2 "$1")" = '#!' ] || return 0
    read -r shell argument _ <<END
$(sed '1s/^..//; q' "$1")
END
    [ "${shell##*/}" != env ] || case $argument in -*) ;; *) shell=$(command -v "$argument") ;; esac
    [ -x "$shell" ] && grep -qvE '^\s*(#|$)' "$1" || return
    case $shell in */sh | */dash) "$shell" -n "$1" ;; */bash) "$shell" -O extglob -n "$1" ;; esac
}

missing_handlers() {
    handlers | while read -r program; do can_run "$program" || echo "$program"; done
}

own_handlers() {
    handlers | while read -r program; do is_wrapper "$program" || echo "$program"; done
}

output node uname -n
# Pacemaker may be stopped.
output cib.xml timeout 30 cibadmin --query || output cib.xml cat /var/lib/pacemaker/cib/cib.xml
printf '%s\n' "$text" | grep 'name="config"' | sed -n 's/.* value="\(\/[^"]*\)".*/\1/p' |
    while read -r file; do readable "$file" && grep -q '<domain' "$file" && files "$file"; done
files /etc/corosync/corosync.conf /etc/drbd.conf /etc/drbd.d/*.conf /etc/drbd.d/*.res \
    /etc/libvirt/qemu/*.xml /etc/libvirt/qemu/autostart/*.xml /etc/hosts \
    /etc/default/sbd /etc/sysconfig/sbd /etc/lvm/lvm.conf /etc/lvm/lvmlocal.conf \
    /proc/meminfo /sys/kernel/mm/lru_gen/min_ttl_ms /proc/sys/kernel/sched_rr_timeslice_ms \
    /proc/sys/net/ipv4/tcp_mtu_probing
other_drbd_files 2>/dev/null | while read -r file; do files "$file"; done
# These files may hold keys, so only the lines about bridges leave the node.
for file in /etc/network/interfaces /etc/network/interfaces.d/* /etc/systemd/network/*.netdev; do
    grep -qsi stp "$file" &&
        output "${file#/}" sed -E '/^\s*(bridge[-_]|STP=|ForwardDelay)/!s/.*//' "$file"
done
for folder in /sys/class/net/*/bridge; do
    device=${folder%/bridge}
    [ -d "$folder" ] && output "bridges/ifcfg-${device##*/}" bridge "$folder"
done
# Without DRBD's module, drbdsetup would load it.
[ ! -e /proc/drbd ] || output drbd-status.txt timeout 30 drbdsetup status --verbose --statistics ||
    output drbd-status.txt cat /proc/drbd
output missing-handlers.txt missing_handlers
# Only the script of `quorate fence-peer`: another handler may hold a password.
handlers 2>/dev/null | while read -r program; do
    is_wrapper "$program" && output "handlers/${program##*/}" cat "$program"
done
output systemctl_show.txt systemctl show corosync pacemaker drbd libvirt-guests \
    --property=Id,UnitFileState,OOMScoreAdjust,CPUWeight,TimeoutStopUSec,DropInPaths
# A drop-in may hold a password, so only the lines about the cluster leave the node.
known='^\s*(\[Service]|(OOMScoreAdjust|CPUWeight|TimeoutSt(art|op)Sec)=|-?kernel.sched_rr_timeslice_ms|-?net.ipv4.tcp_mtu_probing|w\S*\s+/sys/kernel/mm/)'
delay="^\s*ExecStartPre=(\S*sleep [0-9]+|\S*udevadm wait \S+ /dev/kvm|/bin/sh -c 'until [^;]*/proc/uptime[^;]*; do sleep 1; done')$"
for file in /etc/systemd/system/corosync.service.d/*.conf /etc/systemd/system/pacemaker.service.d/*.conf \
    /etc/systemd/system/libvirtd.service.d/*.conf /etc/sysctl.conf /etc/sysctl.d/*.conf /etc/tmpfiles.d/*.conf; do
    grep -qsE -e "$known" -e "$delay" "$file" &&
        output "${file#/}" sed -E -e "\#$known#b" -e "\#$delay#b" -e 's/.*//' "$file"
done
true
