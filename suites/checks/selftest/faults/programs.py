"""The programs of a healthy data node, as small as the faults need them.

Each keeps its state in files of the node's folder, and refuses what it does not know.
"""

import shutil

PROGRAMS = {
    "systemctl": """
case "$*" in
"is-active --quiet "*) [ -e on/$3 ] ;;
"show --property InvocationID --value "*) cat on/$5 ;;
"show --property TriggeredBy --value "*) echo $5.socket ;;
"show --property Job --value "*) ;;
"--no-block restart "*) echo another > on/$3 ;;
"--no-block stop "*) shift 2; cd on && rm "$@" ;;
"stop "*) shift; cd on && rm "$@" ;;
"start "*) shift; cd on && touch "$@" ;;
"--no-block poweroff") touch on/poweroff.target ;;
"list-jobs --no-legend poweroff.target") ! [ -e on/poweroff.target ] || echo 1 poweroff.target ;;
*) exit 64 ;;
esac""",
    "systemd-run": """
for one; do echo "$one"; done > started
touch on/quorate-stress.service""",
    "dmsetup": """
for device; do :; done
case "$*" in
"suspend --noflush --nolockfs "*) echo Suspended > dm/state ;;
"resume "*) echo Active > dm/state; ! [ -e dm/next ] || mv dm/next dm/$device ;;
"info -c --noheadings -o suspended "*) cat dm/state ;;
"table "*) cat dm/$device ;;
"load "*) cat > dm/next ;;
*) exit 64 ;;
esac""",
    "drbdadm": """
case "$*" in
"dstate web")
  ! grep -q " error" dm/vg_guests-web || echo Diskless > drbd/disk
  echo "$(cat drbd/disk)/UpToDate" ;;
"attach web") ! grep -q " error" dm/vg_guests-web && echo UpToDate > drbd/disk ;;
"invalidate "*) echo Inconsistent > drbd/disk ;;
"disk-options --c-plan-ahead=0 "*) echo "$4 $3" > drbd/rate ;;
"adjust web") rm -f drbd/rate ;;
*) exit 64 ;;
esac""",
    "mdadm": """
array=${2##*/} leg=${4##*/}
case "$1 $3 $5" in
"--quiet --fail --remove") sed -i "/^$array/{s/ $leg//;n;s,2/2,2/1,}" proc/mdstat ;;
"--quiet --remove ") ;;
"--quiet --re-add ") sed -i "/^$array/{s/$/ $leg/;n;s,2/1,2/2,}" proc/mdstat ;;
*) exit 64 ;;
esac""",
    "lvcreate": """
[ "$*" = "--quiet --name quorate_fill --extents 100%FREE vg_guests" ] &&
touch dev/vg_guests/quorate_fill""",
    "lvremove": "rm dev/${3:?}",
    "vgs": "if [ -e dev/$4/quorate_fill ]; then echo '  0'; else echo '  95'; fi",
    "nft": """
case "$*" in
"-f -") cat > nft/new; mv nft/new "nft/$(sed -n '1s/add table //p' nft/new)" ;;
"list table "*) sed 's/counter/counter packets 1 bytes 84/' "nft/$3 $4" ;;
"add table "*) touch "nft/$3 $4" ;;
"delete table "*) rm "nft/$3 $4" ;;
*) exit 64 ;;
esac""",
    "ping": """
for address; do :; done
! grep -qs "ip daddr $address icmp" nft/* && ! grep -qx 1 proc/sys/net/netfilter/nf_conntrack_max ||
  exit
! [ -e tc/eth2 ] || late=250
echo "rtt min/avg/max/mdev = 9.1/${late:-0.871}/9.1/0.000 ms" """,
    "dmesg": "echo 'nf_conntrack: nf_conntrack: table full, dropping packet'",
    "sysctl": """
[ "$*" = "--quiet --write net.netfilter.nf_conntrack_max=1" ] &&
echo 1 > proc/sys/net/netfilter/nf_conntrack_max""",
    "tc": """
case "$*" in
"qdisc add dev "*) card=$4; shift 4; echo "qdisc $*" > tc/$card ;;
"qdisc show dev "*) cat tc/$4 2> /dev/null || echo qdisc noqueue ;;
"-s qdisc show dev "*) cat tc/$5 2> /dev/null || echo qdisc noqueue ;;
"qdisc delete dev "*" root") rm tc/$4 ;;
*) exit 64 ;;
esac""",
    "virsh": """
[ "$1 $2 $3" = "--quiet --connect qemu:///system" ] && shift 3 || exit 64
case "$*" in
"suspend web") echo paused > guest ;;
"resume web") echo running > guest ;;
"domstate web") cat guest; echo ;;
"event web reboot "*) timeout 5 cat nmi && echo "event 'reboot' for domain 'web'"
  timeout 5 sh -c 'echo > seen' ;;
"inject-nmi web") timeout 5 sh -c 'echo > nmi; cat seen' ;;
*) exit 64 ;;
esac""",
    "crm_attribute": """
name=$(echo "$*" | sed 's/.*--name \\([^ ]*\\) .*/\\1/')
case "$*" in
*" --query --default off") echo "scope=x  name=$name value=$(cat cib/$name || echo off)" ;;
*" --update "*) for value; do echo "$value" > cib/$name; done ;;
*" --delete") rm -f cib/$name ;;
*) exit 64 ;;
esac 2> /dev/null""",
    "crm_mon": """
mode=$(cat cib/maintenance-mode 2> /dev/null)
echo "<cluster_options maintenance-mode=\\"${mode:-false}\\"/>" """,
    "crm_resource": """
[ "$*" = "--cleanup --resource web --node alpha" ] && echo 0 > cib/failures && exit
[ "$1 $2" = "--resource web" ] && shift 2 || exit 64
case "$*" in
"--move --node "*) echo '<rsc_location id="cli-prefer-web" rsc="web" node="'$3'"/>' > cib/move ;;
"--clear") rm -f cib/move ;;
"--utilization --get-parameter hv_memory") cat cib/memory ;;
"--utilization --set-parameter hv_memory --parameter-value "*) echo $5 > cib/memory ;;
*) exit 64 ;;
esac""",
    "crm_failcount": 'echo "scope=status  name=fail-count-web value=$(cat cib/failures)"',
    "cibadmin": """
[ "$*" = "--query --scope constraints" ] || exit 64
echo '<constraints><rsc_location id="web-prefers" rsc="web"/>'
cat cib/move 2> /dev/null
echo '</constraints>'""",
    "mount": 'echo "$2 $3 ext4 rw 0 0" >> proc/mounts; cp $3 covered; cat $2 > $3',
    "umount": 'grep -v " $1 " proc/mounts > left; mv left proc/mounts; cat covered > $1',
    "fallocate": """
[ $((used = $(cat used) + $4)) -le 1610612736 ] && echo $used > used && touch $5""",
    "dd": """
case "$*" in
*".rest bs=1024") touch "${2#of=}" ;;
*"quorate.try bs=1M count=1 conv=fsync") touch "${2#of=}"; ! [ -e var/quorate.fill ] ;;
*) exit 64 ;;
esac""",
    "pgrep": """
[ "$1 $2" = "--oldest --full" ] || exit 64
while read -r pid line; do
  ! echo "$line" | grep -Eq "$3" || { echo $pid; exit; }
done < processes; exit 1""",
    "sleep": "[ ! -e second ] || . ./second",
    "sync": "",
    "stat": """
[ "$*" = "--file-system --format %d ." ] || exit 64
set -- var/quorate.inodes/*; [ -e "$1" ] || shift
echo $((30 - $#))""",
    "touch": f"""
[ $(stat --file-system --format %d .) -gt 0 ] && cd "$here" && {shutil.which("touch")} "$@" """,
    "lsblk": "echo /dev/vda; echo /dev/vdb",
    "pvs": "echo '  /dev/vdb'",
    "journalctl": "cat journal",
    "ps": "! grep -q Priority=99 started || echo '    99 sh'",
}
FILES = {
    "on/corosync": "first",
    "on/libvirtd": "first",
    "on/libvirtd.socket": "",
    "dm/state": "Active",
    "dm/vg_guests-web": "0 1056768 linear 254:0 2048\n",
    "drbd/disk": "UpToDate",
    "nft/inet filter": "",
    "tc/eth0": "",
    "guest": "running",
    "used": "0",
    "cib/memory": "128",
    "cib/failures": "0",
    "dev/vda1": "",
    "dev/vda2": "",
    "dev/vdb1": "",
    "dev/vdb2": "",
    "dev/vg_guests/web": "",
    "etc/a.conf": "token: 3000\n",
    "usr/sbin/fence_virt": "#!/bin/sh\ncat\n",
    "processes": "",
    "proc/drbd": " 1: cs:SyncTarget\n\t[==>..] sync'ed: 10.0% (412/480)M\n",
    "proc/mdstat": "".join(
        f"md{n} : active raid1 vdb{n + 1} vda{n + 1}\n  [2/2] [UU]\n" for n in (0, 1)
    ),
    "proc/mounts": "/dev/md0 / ext4 rw 0 0\n",
    "proc/net/nf_conntrack": "ASSURED\n" * 8,
    "proc/sys/kernel/sysrq": "438",
    "proc/sys/net/netfilter/nf_conntrack_buckets": "4096",
    "proc/sys/net/netfilter/nf_conntrack_max": "4096",
}
"""The files of the node, by their paths. The states of its programs are among them."""
