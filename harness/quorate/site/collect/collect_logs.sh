# Prints the logs of a node since $since, as collect.sh prints its files. It changes nothing.
PATH=$PATH:/usr/sbin:/sbin
export LC_ALL=C

from=$(date -d "$since" +%s 2>/dev/null) && [ "$from" -lt "$(date +%s)" ] || exit 64
begin() { printf '\0%s\0' "$1"; }
newer() {
    [ ! -e "$1" ] || { [ -r "$1" ] && find "$@" -type f -newermt "@$from" 2>/dev/null; }
}

# These logs have no year, so a time after today is one of last year.
recent() {
    awk -v from="$(date -d "@$from" +%m%d%T)" -v now="$(date +%m%d)24:" '
        $3 ~ /^..:..:/ {
            month = (index("JanFebMarAprMayJunJulAugSepOctNovDec", $1) + 2) / 3
            at = sprintf("%02d%02d%s", month, $2, $3)
            old = from <= now ? at < from || at > now : at < from && at > now
        }
        !old'
}

for path in /var/log/pacemaker /var/lib/pacemaker; do
    [ ! -e "$path" ] || [ -r "$path" ] || { begin unreadable.txt; echo "$path"; }
done
begin var/log/journal.log
journalctl --quiet --no-pager -o short-iso-precise --since "@$from" </dev/null | tail -c "$most"
set -- /var/log/pacemaker/pacemaker.log* /var/log/corosync/corosync.log* /var/log/cluster/*.log*
# Without this folder, the journal begins with the last boot.
[ -d /var/log/journal ] || set -- "$@" /var/log/syslog* /var/log/messages*
for file in $(for path; do newer "$path"; done); do
    name=${file#/}
    begin "${name%.[gx]z}"
    case $file in *.xz) xz -dc ;; *) gzip -dcf ;; esac <"$file" | recent | tail -c "$most"
done
newer /var/lib/pacemaker/pengine -name '*.bz2' | xargs -r ls -t | head -n 500 | while read -r file; do
    begin "${file#/}"
    base64 "$file"
done
exit 0
