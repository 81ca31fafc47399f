component-fence = storage fencing
note-fence-silent = the fencing daemon of this brick has stopped reporting, so single-instance services may be unable to fail over. Check `journalctl -u quorate-fence`
note-fence-fails = fencing is failing on this brick ({ $error }), so single-instance services may be unable to fail over. It requires nftables and etcd; check `journalctl -u quorate-fence`
note-fence-refuses = this host is fenced from the shared storage: it lost the lease of { $service } and may still be running it. The fence is lifted automatically once this host reaches etcd and confirms that the service has stopped
watch-fence-down = fencing is failing on a brick, so single-instance services may be unable to fail over. Check `quorate status`
