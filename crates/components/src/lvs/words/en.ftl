component-lvs = LVS (IPVS directors)
note-lvs-empty = IPVS has no real servers for { $address }: keepalived is stopped, or this director cannot reach any gateway. Check `ipvsadm -Ln` and `journalctl -u keepalived`
note-lvs-on-gateway = an LVS director cannot also be a gateway: with the virtual IP on `lo`, the standby director would forward packets again and create a loop. Assign the balancer and gateway roles to different hosts, or remove `through: lvs`
note-address-missing = { $address } is missing from `lo` on this gateway, so it drops traffic from the directors. Run `systemctl restart quorate-real-server`
