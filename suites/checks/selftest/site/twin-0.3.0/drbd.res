resource "mail" {
    device /dev/drbd0;
    disk /dev/vg_guests/mail;
    meta-disk internal;
    disk {
        fencing resource-and-stonith;
        on-io-error detach;
        c-min-rate 30M;
    }
    net {
        protocol C;
        ko-count 3;
        ping-int 2;
    }
    handlers {
        fence-peer "/usr/lib/drbd/crm-fence-peer.sh";
        after-resync-target "/usr/lib/drbd/crm-unfence-peer.sh";
    }
    on "east" { address 10.77.1.11:7788; }
    on "west" { address 10.77.1.12:7788; }
}
