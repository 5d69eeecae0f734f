# What a node would have to do after the loss of another one. It follows collect_running.sh.

# lanes SECONDS SCRIPT...: runs the scripts side by side. Each writes whole lines.
lanes() {
    [ "$(id -u)" = 0 ] || return
    end=$(($(date +%s) + $1))
    shift
    for lane; do eval "$lane" & done
    wait
}

in_time() {
    left=$((end - $(date +%s)))
    [ "$left" -gt 0 ] || return 124
    timeout -k 1 "$left" "$@"
}

# fence_status SCRIPT: prints its exit status, and its last lines. A fencing may have begun since the
# cluster was read, and may need the device's only login.
fence_status() {
    if in_time stonith_admin --history '*' --output-as xml | grep -q 'status="pending"'; then
        echo busy
        return
    fi
    said=$(in_time bash -c "$1")
    echo $?
    printf '%s\n' "$said" | grep . | tail -n 3 | cut -c -300
}

fencings() {
    soon stonith_admin --history '*' --output-as xml | grep '<fence_event' | tail -n 200
    true
}

# start RESOURCE FUNCTION ARGUMENT...: $starts has the functions of collect_starts.sh.
start() {
    resource=$1
    shift
    # shellcheck disable=SC2154
    { in_time sh -c "$starts"'"$@"; true' sh "$@" || echo failed; } |
        while read -r line; do printf '%s\t%s\n' "$resource" "$line"; done
}

# Without their tables, these programs would load modules.
firewall() {
    [ "$(id -u)" = 0 ] || return
    save=iptables-legacy-save
    if command -v nft >/dev/null; then
        rules=$(soon nft --stateless list ruleset) || return
        [ ${#rules} -lt 1000000 ] || rules=$(soon nft --stateless --terse list ruleset) || return
        printf '%s\n' "$rules"
    fi
    if ! grep -qs . /proc/net/ip_tables_names; then
        [ -z "${rules+read}" ] && [ -d /sys/module/nf_tables ] || return 0
        save=iptables-nft-save
    fi
    command -v $save >/dev/null || save=iptables-save
    command -v $save >/dev/null || return 0
    saved=$(soon $save -t filter) && echo "$saved" | soon iptables-restore-translate -f /dev/stdin
}

all_routes() { soon ip -4 route show table all; }
