# shellcheck shell=sh
# Runs a function of collect_starts.sh where it can change no file of the node.
SCRATCH=/sys/dev # each node has this folder, and no server reads it
REMOTE='nfs|nfs4|cifs|smb3|ceph|9p|afs|lustre|virtiofs|fuse|fuse[.].*' # a server answers for these
NO_WRITE='Read-only file system|No space left on device'
# All that is kept of a complaint, beside paths. Any other word may be a part of a password.
PHRASES="$NO_WRITE|No such file or directory|Permission denied|Cannot assign requested address"
PHRASES="$PHRASES|syntax error|bad directive|(host |file )?not found|not defined|no such user"
PHRASES="$PHRASES|does not exist|unable to (find|load)|cannot load|error opening|line [0-9]+|unknown variable '[a-z_-]+="
PHRASES="$PHRASES|(unknown|invalid|wrong|unrecognized) (keyword|directive|command|option|variable|setting"
PHRASES="$PHRASES|value|(configuration )?parameter|number of arguments)"

# sealed UNIT FUNCTION ARGUMENT...: $starts has both files. As a slave, the namespace lets go of a
# disk that the cluster unmounts, but only while nothing is mounted on that disk.
sealed() {
    # shellcheck disable=SC2154,SC2016
    node=/proc/$$/ns/mnt unshare --mount --ipc --propagation slave \
        sh -c "$starts"'read_only || exit; like_unit "$1"; shift; ("$@"); true' sh "$@" ||
        fact untested "the node's files cannot be made read-only for its test"
}

outside() { nsenter --mount="${node:?}" "$@"; }

read_only() {
    [ -e "$node" ] && [ "$(readlink "$node")" != "$(readlink /proc/self/ns/mnt)" ] || return
    mounts=$(sed '/ - autofs /d; s/\\/\\0/g' /proc/self/mountinfo) || return
    silent=$(printf '%s\n' "$mounts" | awk -v remote=" - ($REMOTE) " '{
        if (far[$2] || $0 ~ remote) far[$1] = 1
        print far[$1] ? "remote" : "local", $5, $6
    }' | while read -r kind at flags; do
        "seal_$kind" "$(printf %b "$at")" "remount,bind,ro${flags#r?}" || exit
    done) && mount -n -t tmpfs -o size=1m tmpfs $SCRATCH
}

# The remount fails for a mount that another one hides.
seal_local() { [ ! -w "$1" ] || mount -nic -o "$2" none "$1" || [ ! -w "$1" ]; }

# Even a test for write access waits for the server. A mount that holds up the remount is dropped
# from this namespace, and printed.
seal_remote() {
    timeout -s KILL 2 mount -nic -o "$2" none "$1" && return
    if umount -nicl "$1"; then printf '%s\n' "$1"; else [ ! -w "$1" ]; fi
}

# Whether a path is on a file system that stays mounted. $moved has the cluster's mount points.
stays_mounted() {
    at=$(stat -c %m "$1") || return
    ! printf '%s\n' "${moved-}" | grep -qxF "$at" || return
    case $at in / | /etc | /tmp | /usr | /var | /var/cache | /var/lib | /var/log) return ;; esac
    stat -f -c %T "$1" | grep -qxE 'tmpfs|overlayfs' ||
        awk -v at="$at" '$1 !~ /^#/ && $2 == at && $4 !~ /noauto/' /etc/fstab | grep -q .
}

# An overlay would hide the mounts below its folder. $covered has the folders with an overlay.
may_overlay() {
    ! printf '%s\n' "${covered-}" | grep -qxF "$1" || return
    [ "$1" = /run ] || ! printf '%s\n' "$mounts" | cut -d' ' -f5 | grep -q "^$1/"
}

# Lets a test write to a copy of a path. A log gets an empty copy: it may be larger than the memory.
# So do the other logs in its folder, since a server names only the first that it cannot open.
# The status is 2 if the node itself cannot write there, and 3 if the copy would keep a disk busy.
cover() {
    top=$(readlink -m "$1") && copy=$(mktemp -d -p $SCRATCH) || return 1
    until [ -e "${top:-/}" ]; do top=${top%/*}; done
    ! outside test -e "$top" -a ! -w "$top" || return 2
    stays_mounted "${top:-/}" || return 3
    case $top in *[._]log) [ -f "$top" ] && may_overlay "${top%/*}" && top=${top%/*} ;; esac
    if [ -f "$top" ]; then
        cp -p --attributes-only "$top" "$copy/new" && mount -n --bind "$copy/new" "$top"
    elif may_overlay "$top"; then
        covered=$(printf '%s\n' "${covered-}" "$top")
        mkdir "$copy/new" "$copy/work" && chown --reference="$top" "$copy/new" &&
            chmod --reference="$top" "$copy/new" &&
            find "$top" -maxdepth 1 -type f -name '*[._]log' -exec cp -p --attributes-only -t "$copy/new" {} + &&
            mount -n -t overlay -o "lowerdir=$top,upperdir=$copy/new,workdir=$copy/work" overlay "$top"
    else false
    fi || return 1
}

# The words that begin with a folder of the node, or with one of $tops, which the cluster makes.
paths_in() {
    tr -s "][ \t;,'\"()<>=" '\n' | sed 's/^unix://' | grep -oE '^/[^/:][^:]*(:[0-9]+)?' | awk '!seen[$0]++' |
        while read -r path; do
            top=${path#/} && top=${top%%[/:]*}
            case "/${tops-}/" in *"/$top/"*) ;; *) [ -e "/$top" ] || continue ;; esac
            printf '%s\n' "$path"
        done
}

told() { printf '%s\n' "$said" | grep -vE 'AH0055[78]|NOTICE|WARNING|[[:space:]]\[?warn'; }

# The lines of files that a message names, as "line 5 of FILE" or "FILE:5".
named_lines() {
    sed -E 's,line ([0-9]+) of (/[^ :]+),\2:\1,g' | grep -oE '/[^ :"]+:[0-9]+' |
        while IFS=: read -r file line; do sed -n "${line}p" "$file"; done
}

# verdict NAME COMMAND...: repeats a test until it has a copy of each place that it writes to.
verdict() {
    name=$1 last=
    shift
    until said=$("$@" 2>&1 </dev/null); do
        code=$?
        if [ -n "${silent-}" ] && away=$(told | grep -oF "$silent"); then
            fact untested "the mount $(echo "$away" | head -n 1) does not answer" && return 1
        elif told | grep -qE "$NO_WRITE"; then
            wanted=$(told | grep -E "$NO_WRITE" | paths_in | head -n 1)
            [ "$wanted" != "$last" ] && last=$wanted && cover "$wanted" && continue
            [ $? = 2 ] || { fact untested "its test would write to ${wanted:-a file}" && return 1; }
        else # a module may name a log that it cannot open, and give no reason
            wanted=$(told | paths_in | grep -E '^/var/log/.|[._]log$' | head -n 1)
            [ -n "$wanted" ] && [ "$wanted" != "$last" ] && last=$wanted && cover "$wanted" && continue
            [ $? != 3 ] || { fact untested "its test would write to $wanted" && return 1; }
        fi
        kept=$(told | grep -oiE "\b($PHRASES)" | tr -d "'=" | uniq | head -n 4; told | paths_in | head -n 4)
        fact test $code "$name" "$(printf %s "$kept" | sed -z 's/\n/, /g' | cut -c -400)"
        { told && told | named_lines; } | paths_in |
            while read -r path; do fact blames "$(readlink -m "${path%:*}")"; done
        return 1
    done
    fact test 0 "$name"
}
