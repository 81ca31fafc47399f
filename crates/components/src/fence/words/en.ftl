component-fence = fence at the bricks
note-fence-silent = the fence of this brick has stopped reporting, so services that run once may find no next host: see `journalctl -u quorate-fence`
note-fence-fails = the fence of this brick does not work ({ $error }), so services that run once may find no next host. See `journalctl -u quorate-fence` there; it needs nftables and etcd
note-fence-refuses = the bricks refuse this host, which has lost the lease of { $service } and may still run it. That ends by itself when this host reaches etcd and has seen the server end
watch-fence-down = the fence of a brick does not work, so services that run once may find no next host: see `quorate status`
