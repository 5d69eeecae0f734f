# The devices that a node's next boot mounts, and those that it has. It follows collect_running.sh.
# No disk is opened: systemd waits for the links that udev makes, so these tell what is there.

fstab() {
    # In a container, systemd passes over the devices of fstab.
    [ -s /etc/fstab ] && ! systemd-detect-virt -qc || return 0
    entries=$(soon findmnt --fstab --raw --noheadings -o SOURCE,TARGET,FSTYPE,OPTIONS 2>&1)
    [ $? -le 1 ] && [ -r /etc/fstab ] || return # a file of comments gives 1 too
    printf '%s\n' "$entries" | sed -n 's/^findmnt: .*parse error at line \([0-9]*\).*/unparsed\t\1/p'
    printf '%s\n' "$entries" | while read -r source target type options; do fstab_entry; done
    find /dev/disk/by-uuid /dev/disk/by-label /dev/disk/by-partuuid /dev/disk/by-partlabel \
        /dev/mapper -type l -printf 'link\t%p\t%l\n'
    printf '%s\n' /sys/class/block/*/slaves/* |
        sed -n 's,.*/\([^/*]*\)/slaves/\([^/*]*\)$,below\t\1\t\2,p'
}

# The source of a network file system, and any option, may hold a password.
fstab_entry() {
    case ,$options, in *,bind,* | *,rbind,*) return ;; esac
    case $type:$source in
        tmpfs:* | devtmpfs:* | devpts:* | fuse:* | ignore:* | *://*) return ;;
        *:UUID=* | *:LABEL=* | *:PARTUUID=* | *:PARTLABEL=*) found= ;;
        *:/dev/* | swap:/* | ext[234]:/* | xfs:/* | btrfs:/* | vfat:/* | iso9660:/* | udf:/* | \
            squashfs:/* | auto:/*) look_for_source ;;
        *) return ;;
    esac
    options=$(printf '%s\n' "$options" | tr , '\n' | grep -oE \
        '^((no)?(auto|fail)$|_netdev$|x-systemd\.(automount|wanted-by|required-by)|comment=systemd\.automount)' |
        tr '\n' ' ')
    printf 'entry\t%s\t%s\t%s\t%s\t%s\n' "$source" "$target" "$type" "$options" "$found"
}

# An image may lie on a file server that hangs. After one such file, no other is looked for.
look_for_source() {
    found=unknown
    case ${hangs-}$source in /* | yes/dev/*) ;; *) return ;; esac
    said=$(timeout -k 1 3 readlink -ev -- "$(env printf %b "$source")" 2>&1 </dev/null)
    case $?:$said in
        0:*) found=$said ;;
        1:*'No such file or directory' | 1:*'Not a directory') found=missing ;;
        1:*) ;;
        *) hangs=yes ;;
    esac
}
