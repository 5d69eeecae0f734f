# What sets a node's network up at its next boot. It follows collect_running.sh.
# Each line has a program, a file or an interface, a key and a value. The files may hold passwords
# and keys, so only the values of the keys that are named here leave the node.

network() {
    [ "$(id -u)" = 0 ] || return
    kinds=$(link_kinds)
    printf '%s\n' "$kinds"
    virtual=$(printf '%s\n' "$kinds" | awk '$3 != "card" && $2 !~ /^(vnet|tap|veth|macvtap)/ { print $2 }')
    for program in ifupdown networkd netplan keyfile ifcfg suse ovs libvirt script; do
        "of_$program" || fact unread "$program"
    done
}

fact() { printf '%s\t%s\t%s\t%s\n' "$1" "$2" "${3-}" "${4-}"; }

link_kinds() {
    for folder in /sys/class/net/*; do
        [ -e "$folder/uevent" ] || continue
        kind=other
        [ ! -e "$folder/device" ] || kind=card
        while read -r line; do
            case $line in DEVTYPE=bridge | DEVTYPE=vlan | DEVTYPE=bond) kind=${line#*=} ;; esac
        done <"$folder/uevent"
        fact kind "${folder##*/}" $kind
    done
}

at_boot() { for unit; do fact unit "$unit" "$(soon systemctl is-enabled "$unit")"; done; }

# settings PROGRAM KEYS FILE...: files with sections, or of a shell's variables. Other keys that
# choose a device get the value "?", as does a value that is no plain name.
settings() {
    label=$1 keys=$2
    shift 2
    for file; do
        shift
        [ ! -e "$file" ] || [ -d "$file" ] || set -- "$@" "$file"
    done
    [ $# != 0 ] || return 0
    soon stat -L --printf "$label\t%n\tmode\t%a %U %G\n" "$@" &&
        soon awk -v label="$label" -v keys="^($keys)\$" '
        FNR == 1 { section = "" }
        { sub(/^[ \t]*(export +)?/, ""); sub(/([ \t]+#.*|[ \t\r]+)$/, "") }
        /^\[[A-Za-z0-9_-]+\]$/ { section = substr($0, 2, length($0) - 2) "." }
        /^[A-Za-z0-9_-]+[ \t]*=/ {
            key = value = $0
            sub(/[ \t]*=.*/, "", key); sub(/^[^=]*=[ \t]*/, "", value); gsub(/["\047]/, "", value)
            is_known = (section key) ~ keys
            if (!is_known || value ~ /[^]A-Za-z0-9_.:*?! [-]/) value = "?"
            if (is_known || tolower(section) == "match.")
                print label "\t" FILENAME "\t" section key "\t" value
        }' "$@"
}

# ifquery follows `source`. Only that of ifupdown2 knows --with-depends. It prints whole stanzas, and
# takes so long that it is asked only for names that a file has.
of_ifupdown() {
    [ -e /etc/network/interfaces ] && command -v ifquery >/dev/null || return 0
    at_boot networking
    if stanzas=$(soon ifquery -a --with-depends); then
        fact ifupdown "" version 2
        stanzas=$(printf '%s\n' "$stanzas"; for one in $virtual; do
            printf '%s\n' "$stanzas" | awk '$1 == "iface" { print $2 }' | grep -qxF -- "$one" ||
                ! grep -rqsE "^\s*iface\s+$one(\s|$)" /etc/network || soon ifquery "$one"
        done)
    else
        auto=$(soon ifquery --list 2>&1)
        [ $? -le 1 ] || return
        case $auto in *"couldn't read"*) fact ifupdown "" refused && return ;; esac
        [ -e /etc/network/if-pre-up.d/bridge ] || fact ifupdown "" no-bridge-utils
        auto=$(printf '%s\n' "$auto" | grep -v ' ')
        hotplug=$(soon ifquery --list --allow=hotplug; soon ifquery --list --allow=ovs)
        for one in $auto; do fact ifupdown "$one" auto; done
        for one in $hotplug; do fact ifupdown "$one" hotplug; done
        stanzas=$(printf '%s\n' "$auto" "$hotplug" "$virtual" | sort -u | while read -r one; do
            options=$(soon ifquery --no-mappings "$one" </dev/null) &&
                printf 'iface %s\n%s\n' "$one" "$options"
        done)
    fi
    printf '%s\n' "$stanzas" | awk '
        { sub(/:$/, "", $1); gsub(/_/, "-", $1); key = $1 }
        key == "auto" { print "ifupdown\t" $2 "\tauto\t" }
        key == "iface" { name = $2; print "ifupdown\t" name "\tiface\t" }
        key ~ /^(bridge-ports|(bond-)?slaves|bond-master|vlan-raw-device|ovs-type)$/ {
            $1 = ""; print "ifupdown\t" name "\t" key "\t" substr($0, 2)
        }'
    printf '%s\n' "$stanzas" | grep -E '^\s*(pre-|post-)?up:? ' | grep -E "$makers" |
        grep -owF -e "$virtual" | sed 's,.*,script\t/etc/network/interfaces\t&\t,'
}

# The files in /run are gone at a boot, or netplan writes them again.
of_networkd() {
    at_boot systemd-networkd systemd-networkd.socket
    for folder in /usr/lib/systemd/network /usr/local/lib/systemd/network /etc/systemd/network; do
        settings networkd 'NetDev.(Name|Kind)|Match.(Name|Type|Kind|(Permanent)?MACAddress)|Network.(Bridge|Bond|VLAN)|Link.(Unmanaged|ActivationPolicy)' \
            "$folder"/*.netdev "$folder"/*.network "$folder"/*.net*.d/*.conf || return
    done
}

# `netplan get` merges the files, and indents each level by two spaces.
of_netplan() {
    set -- /etc/netplan/*.yaml
    [ -e "$1" ] && command -v netplan >/dev/null || return 0
    merged=$(soon netplan get) || return
    fact netplan "" read
    printf '%s\n' "$merged" | awk '
        function say(key, value) { print "netplan\t" name "\t" key "\t" value }
        { gsub(/["\047]/, ""); depth = (match($0, /[^ ]/) - 1) / 2; word = $1; sub(/:$/, "", word) }
        depth == 1 { kind = word }
        kind !~ /^(ethernets|bridges|bonds|vlans)$/ { next }
        depth == 2 && word != "renderer" { name = word; say("kind", kind) }
        depth == 3 && word != "-" { key = word }
        depth == 3 && word ~ /^(link|set-name|activation-mode)$/ { say(word, $2) }
        depth >= 3 && key == "interfaces" && word == "-" { say(key, $2) }
        depth == 4 && key == "match" && word != "-" { say("match-" word, $2) }'
}

# nmcli tells what NetworkManager has loaded, and a boot reads the files.
of_keyfile() {
    [ -d /etc/NetworkManager ] || return 0
    at_boot NetworkManager
    settings keyfile 'connection.(uuid|type|interface-name|master|controller|autoconnect(-slaves|-ports)?)|(802-3-)?ethernet.mac-address|vlan.(parent|id)' \
        /usr/lib/NetworkManager/system-connections/* /etc/NetworkManager/system-connections/*
}

of_ifcfg() {
    [ -d /etc/sysconfig/network-scripts ] || return 0
    at_boot network
    settings ifcfg 'DEVICE|UUID|TYPE|ONBOOT|BRIDGE|(TEAM_)?MASTER|VLAN|VLAN_ID|PHYSDEV|HWADDR|NM_CONTROLLED|AUTOCONNECT_SLAVES' \
        /etc/sysconfig/network-scripts/ifcfg-*
}

of_suse() {
    [ -d /etc/sysconfig/network ] || return 0
    at_boot wicked
    settings suse 'STARTMODE|BRIDGE_PORTS|BONDING_SLAVE[A-Za-z0-9_]*|ETHERDEVICE' \
        /etc/sysconfig/network/ifcfg-*
}

# Its database outlasts a boot.
of_ovs() {
    [ -e /sys/class/net/ovs-system ] || return 0
    at_boot openvswitch-switch openvswitch
    switches=$(timeout -k 1 5 ovs-vsctl list-br) || return
    for switch in $switches; do
        ports=$(timeout -k 1 5 ovs-vsctl list-ifaces "$switch") || return
        fact ovs "$switch" ports "$(printf %s "$ports" | tr '\n' ' ')"
    done
}

# These files need no daemon to be asked.
of_libvirt() {
    for file in /etc/libvirt/qemu/networks/*.xml; do
        [ -e "$file" ] || continue
        one=${file##*/}
        [ ! -e "${file%/*}/autostart/$one" ] || fact libvirt "${one%.xml}" autostart
        sed -nE "s/.*<(bridge|forward)( [^>]*)? (name|mode)=['\"]([^'\"]*).*/\1 \4/p" "$file" |
            while read -r key value; do fact libvirt "${one%.xml}" "$key" "$value"; done
    done
}

makers='[Bb]ridge|BRIDGE|brctl|ip +(-[a-z0-9]+ +)*l|ifup|ifenslave|vconfig|nmcli|networkctl|ovs-vsctl|virsh +net'

# Other files that may make an interface at a boot, and the programs that they call. These may lie
# on a file server.
of_script() {
    timeout -k 1 5 sh -c 'makers=$1 names=$2
    set -- /etc/rc.local /etc/rc.d/rc.local /etc/init.d/*.local /etc/systemd/system /etc/crontab \
        /etc/cron.d /var/spool/cron /etc/network/interfaces /etc/network/interfaces.d
    called=$(grep -rhsI "^[^#]" "$@" | grep -oE "(^|[[:blank:]=-])/(etc|home|opt|root|srv|usr/local)/[[:alnum:]_./-]+" |
        sed "s,^[^/]*,," | sort -u | while read -r file; do [ ! -f "$file" ] || echo "$file"; done)
    grep -rlsIE "$makers" "$@" $called /etc/init.d /etc/network/if-*up.d /etc/udev/rules.d \
        /etc/NetworkManager/dispatcher.d /etc/networkd-dispatcher /etc/libvirt/hooks /etc/nmstate \
        /etc/default /etc/cloud /etc/wicked/ifconfig /usr/local/bin /usr/local/sbin /proc/cmdline |
        grep -v ^/etc/network/interfaces | sort -u | while read -r file; do
        grep -v "^\s*#" "$file" | grep -owF -e "$names" | sort -u | while read -r name; do
            printf "script\t%s\t%s\t\n" "$file" "$name"
        done
    done' sh "$makers" "$virtual"
}
