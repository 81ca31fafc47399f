component-containerd = containerd
component-kube-balancer = balancer of the kubelet
component-kubernetes = Kubernetes control plane
component-kubelet = kubelet
component-kube-addons = Kubernetes add-ons
component-kube-etcd = etcd of Kubernetes
component-kube-etcd-proxy = grpc-proxy of Kubernetes' etcd
watch-kube-etcd-disk-filling = { watch-disk-filling }
watch-kube-etcd-disk-full = { watch-disk-full }
watch-kubernetes-certificate = an API server's certificate ends within 60 days and has not been renewed: see `journalctl -u quorate-kube-keeper` on that master, and run `quorate apply`
note-kube-etcd = in Kubernetes' own etcd, { $said }
note-kubernetes-lacks = Kubernetes cannot be deployed as the file has it: { kubernetes-needs }
note-kubernetes-none = this cluster has no Kubernetes of Quorate's: that takes `platform: {"{"} kind: kubernetes, version: … {"}"}`, an endpoint `control` and `quorate apply`
note-kubernetes-foreign = this host has a Kubernetes that Quorate did not set up ({ $path }), and Quorate takes none over. Take another host, or remove that one with its own tool, such as `kubeadm reset`
note-kubernetes-fixed = Kubernetes runs with the { $key } { $was }, which cannot change: its certificates, pods and services have it. Put that back into the file
note-kubernetes-proxy-goes-first = etcd's grpc-proxy has the port 2379 on the workers, and must go before another proxy can come. Apply the file with `etcdProxy: false` first
note-kubernetes-proxy-beside-etcd = etcd.service runs on this worker, and is not the cluster's. With `etcdProxy: grpc` it would not start again. If nobody needs it, run `systemctl disable --now etcd` there; otherwise write `etcdProxy: true`
note-preflight-kubernetes-mirror-unused = the bootstrap pair stands in for { $registry }, so its entry under `registryMirrors` is not used. Remove that entry
note-kubernetes-node-stays = { $host } is a node of Kubernetes, and the file leaves it neither the role control nor compute: its pods would end without a drain. Put the role back, run `quorate node remove { $host }`, then add the host again
note-kubernetes-etcd-old = Kubernetes { $version } needs etcd { $oldest } or later, and this host would run { $has }. Give the masters a package source or an image of the engines with a newer etcd-server (Debian 13 has one; on a running cluster then `quorate upgrade`), or name an older Kubernetes
note-kubernetes-containerd-newer = this host has containerd { $has }, and the image's { $comes } would take its place and may not read its data. Make the image without `--for` to keep the host's own; with `--release trixie` it has containerd 1.7. Nothing was changed
note-kubernetes-containerd = Kubernetes { $version } needs containerd { $needs }, and this host has or would install { $has }: its kubelet would not start. Give it such a containerd, or name another Kubernetes
note-kubernetes-skew = Kubernetes cannot go to { $version } now: { $why ->
    [back] all masters run 1.{ $runs } or later, and its data have no way back to an earlier minor version. Name 1.{ $runs } again, or see “To go back” in docs/kubernetes.md
    [jump] a master runs 1.{ $runs }, and no minor version can be left out. Apply a release of 1.{ $next } first
    [absent] { $hosts } would come back with an API server that is older than the kubelets. Bring it back, or replace it with the former version in the file
    [new] { $hosts } would join as a master while others still run 1.{ $runs }. Add it with the former version in the file, then upgrade
   *[kubelets] the kubelet on { $hosts } would be too old or too new for it. Bring that node to the present version with `quorate apply`, or remove it
}
note-plan-kubernetes-version = Kubernetes goes from { $from } to { $to }: the masters one at a time, then the kubelets. { $drains ->
    [yes] Each node is drained first, which waits up to { $seconds } s for disruption budgets. Until the last master has changed, the former version can be put back into the file; after that it takes a new cluster and a snapshot from before: `quorate snapshot save --kubernetes`
   *[no] Pods go on
}
note-kubernetes-swap = this host has swap. The kubelet runs all the same, but pods may be swapped out, and their memory limits mean less: `swapoff -a`, and take it out of /etc/fstab
note-kubernetes-secret-stays = { $name } belongs to Kubernetes' authorities, none of which changes by itself: `quorate secret rotate --authorities` replaces them all
note-kubernetes-waited = not within { $seconds } s: { $why }
note-kubernetes-certificate = this host's certificate for Kubernetes cannot be used ({ $error }): run `quorate apply`, which makes a new one
note-kubernetes-silent = no API server answers at { $address } ({ $error }); on a master see `journalctl -u kubelet` and /var/log/pods/kube-system_kube-apiserver-*, and run `quorate apply`
note-kubernetes-refuses = the API server at { $address } answers { $path } with { $status }: { $said }; see `quorate status`, and /var/log/pods/kube-system_kube-apiserver-* on the masters
note-kubernetes-unhealthy = { $program } is not healthy ({ $said }), so this master cannot stand in for the others; see its log under /var/log/pods
note-kubernetes-unregistered = Kubernetes knows no node { $node }; see `journalctl -u kubelet` there. A node that was deleted registers again when its kubelet restarts
note-kubernetes-not-joined = this host could not join Kubernetes through the endpoint { $endpoint }, which its pods would need for every service. Its kubelet was not started; nodes that run already are not disturbed. See that the host reaches that address and port, and run `quorate apply` again. The cause: { $why }
note-kubernetes-unreported = the kubelet of { $node } has not reported to Kubernetes; see `journalctl -u kubelet` there, and run `quorate apply` again
note-kubernetes-master-missing = this master has no control plane yet: run `quorate apply` without a selection
note-kubernetes-not-ready = the node { $node } is not ready, and gets no pods ({ $said }); see `journalctl -u kubelet` there, and whether its network plugin runs
note-kubernetes-kubelets = kubelet { $version } runs on { $hosts }
note-kubernetes-still-drained = its maintenance is over, and the node takes no pods yet; if that lasts, see `journalctl -u quorate-kube-keeper`
note-kubernetes-no-service = nothing answers at { $address }, the API's service, so pods on this node may reach no service; see `kubectl -n kube-system get pods -o wide` for its kube-proxy
note-kubernetes-pod-awaited = the new { $pod } does not run; see `journalctl -u kubelet` and its log under /var/log/pods. The other masters are as they were: run `quorate apply` again, or with the former version
note-kubernetes-kubelet-awaited = { $node } still reports the kubelet { $version }; see `journalctl -u kubelet` there, and run `quorate apply` again
note-kubernetes-undrained = these pods have not left { $node }: { $pods }. A disruption budget forbids it (`kubectl get pdb -A`), or they take long to end. The node takes pods again. Give them more replicas, or raise `drainSeconds`, and repeat the command
note-kubernetes-bare-pods = { $node } runs pods that no controller would start elsewhere: { $pods }. Delete them with kubectl if they may go, and repeat the command
note-kubernetes-master-first = this master does not run the file's Kubernetes yet, and the add-ons follow it: run `quorate apply` without a selection
note-kubernetes-turn = { $master } renews its certificates first
note-kubernetes-unfetched = { $from } could not be fetched ({ $error }); nothing that runs was changed. With a bootstrap pair, push a bundle whose recipe has this release under `kubernetes`; otherwise see `programs` in the file
note-kubernetes-unpulled = the image { $image } could not be pulled ({ $error }); nothing that runs was changed. With a bootstrap pair, push a bundle whose recipe has this release under `kubernetes`; otherwise see `imageRepository` in the file
note-bundle-kubernetes-plain = programs are not fetched over plain HTTP, for their sums would come the same way: name an https address or a directory
note-bundle-kubeadm = its kubeadm did not list the release's images on this machine: { $said }
note-kubernetes-no-dns = no pod of CoreDNS is ready, so pods find no service by its name; see `kubectl -n kube-system describe pods -l k8s-app=kube-dns`, and run `quorate apply` again
note-kubernetes-stays = the cluster runs Kubernetes, and the file has none: all its pods would end. Put `platform` back; `quorate destroy` removes it with the cluster
note-kubernetes-other-snapshot = { $of ->
    [kubernetes] { $path } is a snapshot of a Kubernetes, and would take the place of the cluster's own etcd; nothing was changed. Add `--kubernetes`
   *[other] { $path } is no snapshot of a Kubernetes, whose pods would all end with it; nothing was changed. Take one of `quorate snapshot save --kubernetes`
}
snapshot-restore-kubernetes = Kubernetes goes back to { $path }: what was made since is gone, with its pods. The API is down for a minute or two, and so are CoreDNS and kube-proxy. Afterwards, restart your own controllers
note-kubernetes-snapshot-failed = no snapshot of Kubernetes' etcd: { $error }
note-kubernetes-snapshots-late = the latest snapshot of Kubernetes' etcd is { $hours } h old ({ $at }): what was written there since would be lost with all masters. Last error: { $error }. See `journalctl -u quorate-snapshots -u quorate-binlogs` on a master that takes them
note-preflight-kubernetes-unsaved = { $why ->
    [none] No snapshots of Kubernetes are taken: with all masters, all of it would be lost. Write `backup` under `platform`
    [shared] Kubernetes' authorities are not in the backups, for no host that makes them is a master. Have a control host make them, or keep the file `.pki` of one `quorate snapshot save`
   *[apart] Kubernetes' etcd is not in the backups, for no master has their directory. Have a control host make them, or send them to a store
}
note-kubernetes-pods-stay = some pods do not end although they were killed; they may wait for a volume. `ctr --namespace k8s.io tasks list` names them. Reboot the host, and repeat the command
snapshot-authorities-saved = Its authorities are in { $path }; keep the two files together. Whoever has this one has all rights in Kubernetes.
note-kubernetes-authorities-return = The authorities in { $path } take the place of this Kubernetes' own. The former cluster's tokens and kubeconfigs count again, and so do the keys on its hosts; kubeconfigs made since do not. If those hosts may be in other hands, run `quorate secret rotate --authorities` afterwards
note-kubernetes-authorities-missing = The snapshot is of a Kubernetes with other authorities, and there is no { $path }. A minute after the restore, reboot all nodes: services do not work until then, which `status` may not see. Make new kubeconfigs, and new Secrets with tokens of service accounts
note-kubernetes-authorities-unfit = { $path } is damaged, or has the authorities of another Kubernetes than the snapshot's; nothing was changed. Take the file that was saved with it, or move this one away to restore without
note-kubernetes-restore-again = stopped before the snapshot's authorities were taken up, and Kubernetes is down. Repeat this command
note-kubernetes-renamed = Kubernetes knows this host as the node { $was }, and a node cannot be renamed. Put that name back into the file; for another one, run `quorate node remove { $was }` and add the host again
component-kube-snapshots = snapshots of Kubernetes
check-pod = a pod is scheduled
watch-kubernetes-quota = the etcd with Kubernetes' data has used 80 % of its quota, and refuses every write at 100 %: see “etcd is full” in docs/troubleshooting.md
note-kubernetes-quota = the etcd with Kubernetes' data has { $size } of its { $quota } MiB, and refuses every write when it is full: delete what fills it and defragment it, as “etcd is full” in docs/troubleshooting.md says
note-kubernetes-shares = Kubernetes shares the cluster's etcd: if it fills that, the database cannot fail over; and every certificate of the cluster opens all of Kubernetes. Root on every host has one, and so have the accounts of the agent and of MariaDB. `etcd: own` has neither risk, and cannot be chosen later
note-kubernetes-kubelet-silent = the kubelet is not healthy ({ $said }): this node starts no pod, and those that run go on. See `journalctl -u kubelet`, and run `quorate apply`
note-kubernetes-unscheduled = a new pod was given no node ({ $said }), so no pod that ends is replaced. After the loss of a master that passes within half a minute; otherwise see `kubectl get nodes`, and the schedulers' logs under /var/log/pods
note-kubernetes-no-pod = the API is ready, and no pod can be made: see admission webhooks (`kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations`) and the quotas of kube-system. The cause: { $why }
note-kubernetes-snapshots-down = { $hosts } could not be reached ({ $error }), and no other host reaches the place of the snapshots. `quorate snapshot save --kubernetes FILE` takes one now. If a directory's host is lost for good, mount it on another master, name that one under `backup.to.directory.host`, and apply
snapshot-without-authorities = No authorities lie beside this snapshot, for no master took it. It can be restored into this cluster; for a total loss take another one.
kubernetes-authorities-go = Kubernetes gets a new authority for its clients: every kubeconfig with a certificate ends, and `quorate kubeconfig` makes new ones. In each of the three steps the masters restart, one at a time; kubelets restart too.
kubernetes-tokens-go = Kubernetes' API servers get a new authority, and its tokens a new key: copies of tokens and of that authority outside the cluster end. In each step the pods whose service account has a role are evicted, one of each controller at a time and within their disruption budgets; they lose what is in an `emptyDir`. Other pods go on.
note-kubernetes-authorities-replaced = The snapshot was made before this Kubernetes got new authorities. These stay: its tokens are signed again, and the pods whose service account has a role restart
note-kubernetes-tokens-awaited = Kubernetes' controller manager has not yet put the new authority and token into { $names }: see its log on the masters
note-kubernetes-restart-unready = pods restart for new authorities, and fewer are ready than before of { $controllers }, so no further one of these goes. See `kubectl describe`, fix them or scale them down, and repeat the command
note-kubernetes-restart-budget = pods must restart for new authorities, and a disruption budget keeps { $pods }. Delete them with kubectl when that suits you, and repeat the command
note-kubernetes-restart-kept = { $pods } would lose the API with its former authority. They are not evicted, for they have no controller or run to an end. Let them end, or delete them with kubectl and make them again; then repeat the command
kubernetes-etcd-secret-goes = Kubernetes' etcd gets a new authority: the pods that mount `rbd-etcd-secret` restart in each step. If you have made that Secret yourself, delete it first; `quorate apply` makes it again.
kubernetes-kubeconfigs-ended = Former kubeconfigs are refused now: make new ones with `quorate kubeconfig`.
note-kubernetes-left-drained = an upgrade has drained this node, and it takes no pods; unless that run is under way, `quorate apply` goes on with it
check-dns = CoreDNS is ready
check-volumes = claims get volumes
note-kubernetes-class-taken = Kubernetes has a storage class { $class } already, of the provisioner { $provisioner }. Write another name as `storageClass`
note-kubernetes-no-class = the storage class { $class } is gone, so new claims get no volume; `quorate apply` makes it again
note-kubernetes-unbound = these claims have waited more than a minute for a volume, and their pods do not start: { $claims }. See `kubectl describe pvc`, and `journalctl -u quorate-kube-keeper` on the masters
note-kubernetes-export-stays = the volumes of Kubernetes lie on { $was }, and pods that run would go on writing there. Keep that export, remove `storageClass` and apply; stop those pods and copy the files; then write the new export, and `storageClass` again
note-kubernetes-volumes-stay = the volumes of Kubernetes lie below { $was }, so all nodes must go on mounting the shared storage there. To move it, keep `mounts` so, remove `storageClass` and apply; delete the volumes' claims and PersistentVolumes, whose directories stay; then change the mounts
note-kubernetes-volumes-there = these volumes lie below { $path }, and the file does not mount the shared storage there on all nodes, so pods would write to their nodes' own disks: { $volumes }. Keep that mount, or delete their claims and them first (`kubectl delete pv`); their directories stay
note-plan-kubernetes-class-goes = the storage class { $class } is removed. Its volumes stay; new claims get none, also those of a StatefulSet that grows
