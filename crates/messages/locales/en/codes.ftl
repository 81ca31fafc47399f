# Codes and phrases that stand inside other texts: why a database server is not what it should be, what systemd was
# asked to do, and the program's own words for errors.

reason-lease-gone = its lease in etcd is gone
reason-lease-over = its lease has expired
reason-stray-primary = it accepted writes without being the primary
reason-server-silent = the database server is not responding
reason-server-ended = the database server has stopped
reason-server-lost = the database server failed in the meantime
reason-server-stuck = the database server is hung
reason-log-failed = its binary log has failed
reason-log-broken = the primary's binary log failed or was reset
reason-semi-sync-off = commits do not wait for the synchronous replica
reason-foreign-replica = a replica outside the cluster acknowledges commits
reason-paused = failover is paused
reason-audit = its binary log is being checked for divergence
reason-start = the database server is starting
reason-start-failed = the database server did not start
reason-look = the database server is being checked
reason-no-sight = the database server has not been checked yet
reason-no-store = etcd has not responded yet
reason-no-record = etcd has no record of the database
reason-stale-lead = it is releasing its previous lease
reason-follow = replication is being set up
reason-follows = its server replicates from another host
reason-not-applying = it is not applying received writes
reason-not-receiving = it is not receiving writes from the primary
reason-rebuild = it is being reinitialized from the primary
reason-promotion = another host is being promoted
reason-courtesy = another host may take over first
reason-retry = it will retry shortly
reason-not-eligible = it may be missing acknowledged writes
reason-claim = it is claiming the lease in etcd
reason-semi = semi-synchronous replication is being enabled
reason-tail = a replica must receive its latest writes first
reason-record = the new primary is being recorded in etcd
reason-stop-receiving = it is stopping replication from the old primary
reason-other-member = another synchronous replica has not reported its position
reason-other-instance = its database server has restarted
reason-other-goes-further = another replica has newer writes
reason-drain = it is applying the remaining writes
reason-detach = it is detaching from the old primary
reason-synchronous = it needs a synchronous replica first
reason-writable = writes are being enabled

verb-start = start
verb-stop = stop
verb-restart = restart
verb-reload-or-restart = reload or restart

error-no-answer-in-time = request timed out
error-no-connection-in-time = connection timed out
error-damaged-archive = it is damaged, or is not a .tgz archive
error-no-chart-metadata = it has no Chart.yaml
