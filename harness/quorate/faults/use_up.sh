#!/bin/sh
# Uses up a resource in the user's own VM. It takes and answers the words of the small guest's
# /sbin/use-up. $0 is this text.
mark=/var/tmp/quorate-used-up # survives a boot
read -r boot < /proc/sys/kernel/random/boot_id

counter() { awk -v name="$2" -v field="$3" '$1 == name {print $field}' "/proc/$1"; }
disks() { findmnt -rno TARGET -t ext4,xfs,btrfs -O rw | grep -v ^/boot; }
free_kib() { df -Pk "$1" | awk 'END {print $4}'; }

# The file has no name, so its space is free again when this process ends. Most of it is never
# written, so the lab's disk does not grow.
fill() {
    file=$(mktemp -p "$1") && exec 3>> "$file" && rm "$file" || exit
    for step in 1048576 32768 1024 4; do
        while fallocate -o "$(stat -Lc %s /dev/fd/3)" -l "${step}k" /dev/fd/3; do :; done
    done
    sleep 1800
}

# In one read. A program that grows step by step loses its own code from memory, and the VM then
# stands still for minutes without an OOM kill.
take_memory() {
    kib=$(($(counter meminfo MemTotal: 2) + $(counter meminfo SwapTotal: 2) - 1024))
    dd if=/dev/zero of=/dev/null bs="${kib}k" count=1 iflag=fullblock
}

is_used_up() {
    case $what in
        memory) [ "$(counter vmstat oom_kill 2)" -gt "$kills" ] ;;
        processor) idle=$(counter stat cpu 5); sleep 1; [ $(($(counter stat cpu 5) - idle)) -lt 20 ] ;;
        disk) [ "$(disks)" ] && for one in $(disks); do [ "$(free_kib "$one")" -le 1024 ] || return; done ;;
    esac
}

case $1 in
    run)
        echo "$2 $PPID $boot $(counter vmstat oom_kill 2)" > $mark && sync $mark
        case $2 in
            memory) while :; do take_memory; sleep 5; done ;; # the pause lets `stop` in
            processor) while :; do :; done ;;
            disk) for one in $(disks); do fill "$one" & done; wait ;;
        esac
        ;;
    memory | processor | disk)
        [ -e $mark ] || setsid timeout 1800 sh -c "$0" use-up run "$1" < /dev/null > /dev/null &
        ;;
    stop)
        read -r _ leader began _ < $mark && [ "$began" = "$boot" ] && kill -KILL "-$leader"
        rm -f $mark && sync
        ;;
esac 2> /dev/null

if ! read -r what leader began kills < $mark; then
    echo free
elif [ "$began" != "$boot" ]; then
    echo 'booted anew'
elif ! kill -0 "$leader"; then
    echo ended
elif is_used_up; then
    echo 'used up'
else
    echo 'in use'
fi 2> /dev/null
