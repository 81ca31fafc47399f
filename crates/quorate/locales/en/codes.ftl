# Codes and phrases that stand inside other texts: why a database server is not what it should be, what systemd was
# asked to do, and the program's own words for errors.

reason-lease-gone = its lease in etcd is gone
reason-lease-over = its lease has expired
reason-stray-primary = it accepted writes without being the primary
reason-server-silent = the database server does not answer
reason-server-ended = the database server has stopped
reason-server-lost = the database server failed meanwhile
reason-server-stuck = the database server hangs
reason-start = the database server is starting
reason-start-failed = the database server did not start
reason-look = the database server is being checked
reason-no-sight = the database server was not checked yet
reason-no-store = etcd has not answered yet
reason-no-record = etcd has no record of the database
reason-stale-lead = it is releasing an earlier lease of its own
reason-follow = replication is being set up
reason-follows = its server replicates from another host
reason-not-applying = it does not apply what it receives
reason-not-receiving = it receives nothing from the primary
reason-rebuild = its data are being replaced by a copy of the primary's
reason-promotion = another host is being promoted
reason-courtesy = another host may take over first
reason-retry = it tries again in a moment
reason-not-eligible = it may lack acknowledged writes
reason-claim = it is claiming the lease in etcd
reason-semi = semi-synchronous replication is being switched on
reason-tail = a replica must first have its last writes
reason-record = the new primary is being recorded in etcd
reason-stop-receiving = it stops receiving from the old primary
reason-other-member = another synchronous replica has not reported its position
reason-other-instance = its database server has restarted meanwhile
reason-other-goes-further = another replica has later writes
reason-drain = it is applying the remaining writes
reason-detach = it is detaching from the old primary
reason-synchronous = it needs a synchronous replica first
reason-writable = it is being opened for writes

verb-start = start
verb-stop = stop
verb-restart = restart
verb-reload-or-restart = reload or restart

error-no-answer-in-time = no answer in time
error-no-connection-in-time = no connection in time
