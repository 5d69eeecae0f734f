# Sets a cluster up with pcs alone. But for a fence delay and a stickiness, all is pcs's default.
# The arguments are the names of the nodes.
for node; do
    ssh "$node" 'chpasswd <<<hacluster:testbed; uname -n >/var/www/html/index.html; systemctl start pcsd'
done
pcs host auth "$@" -u hacluster -p testbed
pcs cluster setup mycluster "$@" --start --wait=300
for number in $(seq $#); do
    pcs stonith create "ipmi-$number" fence_ipmilan "ip=$NET.2$number" lanplus=1 cipher=3 \
        username=fencer "password=$BMC_PASSWORD" "pcmk_host_list=${!number}"
done
pcs stonith update ipmi-1 pcmk_delay_base=5s
pcs resource defaults update resource-stickiness=100
pcs resource create ClusterIP ocf:heartbeat:IPaddr2 "ip=$NET.100" cidr_netmask=24
pcs resource create WebSite ocf:heartbeat:apache configfile=/etc/apache2/apache2.conf \
    statusurl=http://localhost/server-status
pcs resource group add web ClusterIP WebSite
pcs cluster stop --all
for node; do
    ssh "$node" systemctl stop pcsd pcsd-ruby
done
