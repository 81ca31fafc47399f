note-etcd-member-renamed = etcd knows the host at { $address } as { $was }, but the file calls it { $host }: names cannot change yet. Put the old name back
note-etcd-member-moved = etcd knows { $host } at { $was }, but the file gives it the address { $address }: addresses cannot change yet. Put the old address back, also on the host
component-etcd = etcd
note-etcd-full = etcd at { $address } refuses every write: its database has reached its quota of 4 GiB (alarm NOSPACE), and nothing that needs coordination works; delete the keys that fill it, compact, defragment and disarm the alarm, as “etcd is full” in docs/troubleshooting.md says
note-etcd-silent = etcd at { $address } does not answer ({ $error }): it is stopped or hangs; see `journalctl -u { $unit }` and run `quorate apply`. For damaged data see “One host has failed” in docs/troubleshooting.md
note-etcd-refuses = etcd at { $address } refused: { $error }; see `journalctl -u { $unit }`
note-etcd-certificate = the certificate for access to etcd cannot be used ({ $error }): run `quorate apply`, which makes a new one
note-etcd-no-leader = etcd has no leader: it accepts no writes; bring most of its members back and check the network between them. If most are lost for good, put new machines in their places, then `quorate apply --recover-with HOST`
note-etcd-no-quorum = etcd did not confirm a write in time: this member is still starting, is overloaded, or has lost its quorum. If all members say so, bring most of its members back and check their disks' load. If most are lost for good, put new machines in their places, then `quorate apply --recover-with HOST`
note-etcd-members-differ = { $state ->
    [incomplete] etcd is incomplete, with { $joined } of { $of } members (not joined: { $missing }; not in the file: { $extra }): it tolerates fewer failures than the file provides. `quorate apply` lets the rest join
   *[other] etcd has members that the cluster file does not name ({ $extra }): run `quorate apply`
}
note-etcd-bootstrap-needs-all = a new etcd cluster is bootstrapped only when every member can be reached, because an unreachable one may hold the old cluster: { $absent } must come back first
note-etcd-member-lost-data = { $host } was a member of etcd and has lost its data: with its old vote, acknowledged writes could be undone. The others do not form a quorum that could let it in again: bring most of them back first; if they are lost for good, name one that has its data with `--recover-with`. The rest can be done without it: `quorate apply --except { $component }/{ $host }`
note-etcd-data-gone = etcd has run on { $host }, but its data ({ $path }) are missing: perhaps a filesystem is not mounted. Bring them back and run apply again; no new cluster is bootstrapped while the data may return. If every member's data are lost for good, `quorate snapshot restore` brings them back from a snapshot; without one, run `quorate destroy` and then apply to bootstrap a new cluster. The rest can be done without it: `quorate apply --except { $component }/{ $host }`
note-etcd-quorum-first = { $host } has no etcd data, and it is not known yet whether it ever voted: the others must form their quorum first; run apply again. If most of them are lost for good, name one that has its data with `--recover-with`
watch-etcd-disk-filling = { watch-disk-filling }
watch-etcd-disk-full = { watch-disk-full }
note-etcd-members-unchanged = etcd's members could not be changed for { $member } ({ $error }): see that most members run (`quorate status`), and run `quorate apply` again
note-plan-etcd-joins = { $hosts } will join etcd: each gets the data first, then a vote, one after another
note-plan-etcd-astray = etcd on { $hosts } runs in another cluster: it is stopped, its data are set aside there, and it joins this one
note-plan-etcd-rejoins = etcd on { $hosts } has lost its data: the old vote is removed, and the member rejoins. If only a disk is not mounted, say no and mount it
note-etcd-restore-unfinished = a restore or recovery of etcd on { $host } has not ended, and until then it serves no other host. If that command was interrupted, `quorate apply --recover-with { $host }` goes on with the data that are there; to go back to a snapshot for certain, run `quorate snapshot restore --replace` again
note-etcd-recovery-learner = { $host } was still joining etcd and has no vote, so etcd cannot go on from it. Name a member that had joined, or use `quorate snapshot restore`
note-etcd-two-clusters = split-brain: { $one } and { $other } are in two etcd clusters that both take writes, as after a restore while a member was away. Name a host of the one that is to go on: `quorate apply --recover-with HOST`. The other one's data are set aside on its hosts
note-etcd-data-elsewhere = etcd has run on { $host }, which has no data now, and { $absent } cannot be reached. If a restore was under way, the snapshot is there: switch it on and run the same command again. Otherwise see whether a filesystem is not mounted
note-etcd-recovery-follows = etcd goes on from { $host } first; then this host joins it
note-plan-etcd-recovers = etcd will go on from the data of { $host } alone: what only the lost members had is gone. They must never come back with their old data
note-etcd-join-needs-all = { $host } cannot join etcd now: etcd takes new members only while all present ones run, and { $absent } does not. Bring it back, or take it out for good: `quorate node remove --lost`, or `quorate node replace --lost`
note-etcd-ports-fixed = etcd runs on ports { $client } and { $peer }, and they cannot be changed. Keep them: write `etcd: {"{"} clientPort: { $client }, peerPort: { $peer } {"}"}` under `spec`
note-etcd-port-shared = etcd cannot listen at port { $port }, where { $component } does. Name another port under `etcd`
note-plan-etcd-recovers-nodes = reboot the nodes of Kubernetes afterwards: they may have seen changes that are gone
note-etcd-stays = the etcd of a cluster that runs is not taken away. Remove `by` under `etcd`; or, before the platform is installed, run `quorate destroy` with the former file and apply this one
note-etcd-theirs = the file leaves etcd to the platform, so Quorate has none. Use the platform's own tools for its snapshots
note-etcd-port-clash = etcd and { $other } both need TCP port { $port } on { $host }. Choose another one under `etcd` before the first `apply`: its ports cannot change later
