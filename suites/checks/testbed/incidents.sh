# incidents.sh NAME FOLDER: makes an incident on the test bed, and writes its crm_report.
# `host` runs the group web at the beginning, and `peer` is the other node.
host=$(ssh pcmk-1 crm_resource -Q --locate -r WebSite)
peer=pcmk-$((3 - ${host#pcmk-}))
on_peer() { ssh "$peer" "${@@Q}"; }
logged() { timeout 240 ssh "${2:-$peer}" "until grep -qE '$1' /var/log/pacemaker/pacemaker.log; do sleep 2; done"; }
settle() { on_peer crm_resource --wait --timeout 120; }
add() { on_peer cibadmin --create --scope "$1" --xml-text "$2"; }
set_device() { on_peer crm_resource -r "ipmi-${host#pcmk-}" -p "$1" -v "$2"; }
fenced() { logged 'Peer .* was terminated'; settle; }

quiet() {
    on_peer crm_attribute --node "$host" -n standby -v on; settle
    on_peer crm_attribute --node "$host" -n standby -D; settle
}
stop_times_out() {
    for node in $host $peer; do
        printf '[Service]\nExecStart=sleep infinity\nExecStop=sleep 60\n' |
            ssh "$node" 'cat >/etc/systemd/system/queue.service; systemctl daemon-reload'
    done
    on_peer pcs resource create Queue systemd:queue op stop timeout=10s --group web; settle
    on_peer crm_resource --move -r web --node "$peer"; fenced
}
bad_include() {
    on_peer sh -c 'echo Include sites/shop.conf >>/etc/apache2/apache2.conf'
    power off "${host#pcmk-}"; fenced
}
wrong_password() {
    set_device password Not-the-0ne; logged 'start .*ipmi.*: Error'
    power off "${host#pcmk-}"; logged 'was not terminated'
}
fails_back() {
    on_peer crm_attribute --type rsc_defaults -n resource-stickiness -v 0
    add constraints "<rsc_location id='web-at-home' rsc='web' node='$host' score='50'/>"; settle
    quiet
}
link_cut() {
    ssh pcmk-2 "nft 'add table inet cut; add chain inet cut in { type filter hook input priority 0; }
        add chain inet cut out { type filter hook output priority 0; }
        add rule inet cut in ip saddr $NET.11 drop; add rule inet cut out ip daddr $NET.11 drop'"
    peer=pcmk-1; fenced
}

since=$(date -u -d '-10 min' '+%F %T')
"$1"
power on 1; power on 2; await pcmk-1 pcmk-2
key=$(sed -n 's/^IdentityFile //p' "$RACK/ssh_config")
scp -q "$key" "$peer:.ssh/id_ed25519"
scp -q "${key%/*}/known_hosts" "$peer:.ssh/"
on_peer crm_report --from "$since" --nodes 'pcmk-1 pcmk-2' "/root/$1"
scp -q "$peer:$1.tar.*" "$2"
