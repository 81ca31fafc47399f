component-lvs = LVS (IPVS directors)
note-lvs-empty = IPVS passes nothing on at { $address }: keepalived does not run, or reaches no gateway from this director. See `ipvsadm -Ln` and `journalctl -u keepalived`
note-lvs-on-gateway = a director cannot be a gateway too: with the virtual IP on `lo` the standby would direct the packets that it is sent once more, and they would circle. Give the roles balancer and gateway to different hosts, or leave `through: lvs` out
note-address-missing = this gateway lacks { $address } on `lo`, and drops what the directors send it: run `systemctl restart quorate-real-server`
