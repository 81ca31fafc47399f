component-arbitrator = Galera arbitrator
note-arbitrator-not-counted = the arbitrator is running, but the Galera members do not count its vote: the next member failure will take the database down. Check port 4567 between the arbitrator and the database hosts, and `journalctl -u quorate-arbitrator`
note-arbitrator-no-group = the arbitrator is running, but finds no Galera cluster to vote in; check the database members
