#!/bin/sh
# Builds sample images of a user's own VM: Debian 13 with PostgreSQL, at 192.168.77.50.
#
#     build.sh FOLDER [NAME...]
#
# `bios` and `uefi` have PostgreSQL. `mariadb` has MariaDB, boots with BIOS, and keeps swapping.
# These three are sound. A name of defects/ is `bios`, or `mariadb` if it begins so, with that file at
# the path in its first line. The default is all.
# `bios` and `mariadb` give FOLDER/NAME.raw, and each other name FOLDER/NAME.qcow2.
# FOLDER/key logs in as admin or root, and FOLDER/password to the database as quorate.
# FOLDER/tools has mkosi and its cache, and may be deleted.
#
# It needs root, mmdebstrap, qemu-img, ssh-keygen, sfdisk and debugfs. It reads QUORATE_MIRROR.
set -eu
umask 022
here=$(dirname "$(realpath "$0")")

refuse() {
    echo "build.sh: $1" >&2
    exit 2
}

# Mounts and processes end with the command, so the folder of a killed build is safe to delete.
isolated() {
    setpriv --pdeathsig KILL unshare --mount --pid --fork --kill-child --mount-proc "$@"
}

unpack_tools() {
    rm -rf tools.new
    # shellcheck disable=SC2086  # there may be several mirrors
    isolated mmdebstrap --variant=apt --dpkgopt=force-unsafe-io \
        --include=mkosi,systemd-repart,ca-certificates,e2fsprogs,dosfstools,mtools \
        --include=grub-common,grub-pc-bin,kmod,cpio,zstd trixie tools.new ${QUORATE_MIRROR:-}
    mv tools.new tools
}

# Builds new.raw. The arguments go to mkosi.
run_mkosi() {
    [ -d tools ] || unpack_tools
    [ -f key ] || ssh-keygen -q -t ed25519 -N '' -C admin -f key
    [ -f password ] || (umask 077 && head -c 12 /dev/urandom | base64 > password)
    rm -rf tools/recipe
    cp -r "$here" tools/recipe
    cp key.pub password tools/recipe
    # The image has the same package sources as the tools. The empty file replaces those of mkosi.
    apt=tools/recipe/mkosi.sandbox/etc/apt
    install -D -m 644 /dev/null $apt/sources.list.d/mkosi.sources
    cp -r tools/etc/apt/sources.list tools/etc/apt/trusted.gpg.d --dereference $apt
    # shellcheck disable=SC2016  # the inner shell expands them
    isolated sh -ec '
        mount --bind tools tools
        for name in dev proc sys; do mount --rbind /$name tools/$name; done
        exec chroot tools env -u TMPDIR HOME=/root mkosi "$@" build' sh \
        --directory=/recipe --cache-directory=/cache --output-directory=/output --force \
        --repart-directory=partitions/both "$@"
    mv tools/output/image.raw new.raw
    truncate --size=8G new.raw
    sfdisk --quiet --relocate gpt-bak-std new.raw
}

# Builds NAME.raw, for BIOS. The further arguments go to mkosi.
for_bios() {
    file=$1.raw
    shift
    run_mkosi --bootloader=none --bios-bootloader=grub --repart-directory=partitions/bios "$@"
    mv new.raw "$file"
}

build() {
    case $1 in
        bios) for_bios bios --package=postgresql --environment=DATABASE=postgresql ;;
        mariadb)
            for_bios mariadb --package=mariadb-server --environment=DATABASE=mariadb \
                --repart-directory=partitions/swap
            ;;
        uefi)
            run_mkosi --bootloader=grub --package=postgresql --environment=DATABASE=postgresql
            convert_to uefi.qcow2
            ;;
        mariadb-*) add_defect mariadb "$1" ;;
        *) add_defect bios "$1" ;;
    esac
}

# Builds NAME.qcow2 from a sound image and the file NAME of defects/.
add_defect() {
    [ -f "$1.raw" ] || build "$1"
    cp --sparse=always "$1.raw" new.raw
    defect=$here/defects/$2.conf
    sector=$(sfdisk --dump new.raw | sed -n 's/.*start= *\([0-9]*\),.*name="root".*/\1/p')
    root="new.raw?offset=$((sector * 512))"
    path=$(sed -n '1s/^# //p' "$defect")
    debugfs -w -f - "$root" > /dev/null 2>&1 <<END
rm $path
write "$defect" $path
set_inode_field $path mode 0100644
END
    # debugfs succeeds even if its commands fail.
    debugfs -R "cat $path" "$root" | cmp - "$defect"
    convert_to "$2.qcow2"
}

convert_to() {
    qemu-img convert -f raw -O qcow2 new.raw new.qcow2
    mv new.qcow2 "$1"
    rm new.raw
}

case ${1:-} in '' | -*) refuse 'usage: build.sh FOLDER [NAME...]' ;; esac
folder=$1
shift
[ $# -gt 0 ] || set -- bios uefi ignores-power-button stale-lock async-commit stays-down \
    mariadb mariadb-no-flush
for name; do
    case $name in bios | uefi | mariadb) continue ;; esac
    [ -f "$here/defects/$name.conf" ] ||
        refuse "no image is named $name; give bios, uefi, mariadb or a name of defects/"
done
[ "$(id -u)" = 0 ] || refuse 'run it as root'
mkdir -p "$folder"
cd "$folder"
for name; do build "$name"; done
