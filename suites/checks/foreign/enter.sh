#!/bin/sh
# Runs a command in a root folder, as if the machine had booted from it. The mounts end with it.
# Usage: enter.sh ROOT [--userspec=UID:GID] COMMAND...
set -eu
[ -n "${ENTERED:-}" ] || ENTERED=yes exec unshare --mount sh "$0" "$@"
root=$1
shift
case $1 in --userspec=*) user=$1 home=/home/ada && shift ;; *) user=--userspec=0:0 home=/root ;; esac
mount --bind "$root" "$root"
for folder in dev proc sys; do mount --rbind "/$folder" "$root/$folder"; done
mount -t tmpfs tmpfs "$root/run"
mkdir "$root/run/lock"
cd "$root"
# One process does both steps, because the root folder may have no program that unmounts.
pivot='import ctypes, os, sys
libc = ctypes.CDLL(None)
assert not libc.pivot_root(b".", b"mnt") and not libc.umount2(b"/mnt", 2)
os.execv("/usr/sbin/chroot", ["chroot", *sys.argv[1:]])'
exec python3 -ISBc "$pivot" "$user" / \
    env -i PATH=/usr/local/bin:/usr/bin:/usr/sbin:/bin:/sbin:/opt/python/bin HOME=$home \
    LANG=en_US.UTF-8 $(env | grep -iE '^((https?|no)_proxy|QUORATE_MIRROR|PIP_INDEX_URL)=') "$@"
