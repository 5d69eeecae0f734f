resource mail {
    device /dev/drbd0;
    disk /dev/guests/mail;
    meta-disk internal;
    disk {
        fencing resource-and-stonith;
        on-io-error detach;
        c-min-rate 30M;
    }
    net {
        protocol B;
        ko-count 3;
        ping-int 2;
    }
    handlers {
        fence-peer "/usr/local/sbin/fence-peer";  # from `quorate fence-peer`
        after-resync-target "/usr/lib/drbd/crm-unfence-peer.sh";
        split-brain "/usr/lib/drbd/notify-split-brain.sh root";
    }
    on east { address 198.51.100.11:7788; }
    on west { address 198.51.100.12:7788; }
}
