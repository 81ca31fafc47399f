component-containerd = containerd
component-kube-balancer = kubelet load balancer
component-kubernetes = Kubernetes control plane
component-kubelet = kubelet
component-kube-addons = Kubernetes add-ons
component-kube-etcd = Kubernetes etcd
component-kube-etcd-proxy = Kubernetes etcd grpc-proxy
watch-kube-etcd-disk-filling = { watch-disk-filling }
watch-kube-etcd-disk-full = { watch-disk-full }
watch-kubernetes-certificate = an API server certificate expires within 60 days and has not been renewed. Check `journalctl -u quorate-kube-keeper` on that node, then run `quorate apply`
note-kube-etcd = in the Kubernetes etcd cluster, { $said }
note-kubernetes-lacks = cannot deploy Kubernetes as configured: { kubernetes-needs }
note-kubernetes-none = Quorate does not manage Kubernetes in this cluster. Add `platform: {"{"} kind: kubernetes, version: … {"}"}` and a `control` endpoint, then run `quorate apply`
note-kubernetes-foreign = this host has an existing Kubernetes installation ({ $path }), which Quorate cannot adopt. Use another host, or remove the installation with its own tool, such as `kubeadm reset`
note-kubernetes-fixed = cannot change the { $key } of a running Kubernetes cluster: certificates, pods and services depend on it. Restore { $was } in the cluster file
note-kubernetes-proxy-goes-first = the etcd grpc-proxy uses port 2379 on the workers and must be removed before another proxy can start. Apply the file with `etcdProxy: false` first
note-kubernetes-proxy-beside-etcd = this worker runs an unmanaged etcd.service, which could not start again with `etcdProxy: grpc`. If it is unused, run `systemctl disable --now etcd` on the worker; otherwise set `etcdProxy: true`
note-preflight-kubernetes-mirror-unused = the `registryMirrors` entry for { $registry } is ignored because the bootstrap pair mirrors that registry. Remove the entry
note-kubernetes-bundle-unmirrored = the bundle has images from { $registries }, but nodes will not pull them from the bootstrap pair under their original names. Without access to these registries, pods that use these names cannot start. Add { $registries } to `bootstrap.mirrors` in the cluster file
note-kubernetes-node-stays = Kubernetes node { $host } would have neither the control nor the compute role: its pods would be terminated without a drain. Restore the role, run `quorate node remove { $host }`, then add the host again
note-kubernetes-etcd-old = Kubernetes { $version } requires etcd { $oldest } or later, but this host would run { $has }. Set a newer version in `platform.upstream.etcd`. With `etcd: shared`, provide a package source or engine image with a newer etcd-server (Debian 13 has one) and, on a running cluster, run `quorate upgrade`
note-kubernetes-etcd-path = cannot change the Kubernetes etcd from { $from } to { $to }: { $why ->
        [back] older minor versions cannot read its data. Set `platform.upstream.etcd` to { $from } or later
        [jump] minor versions cannot be skipped. Set `platform.upstream.etcd` to the next minor version and apply that first
        [patch] the upgrade is safe only from { $first } on. Set `platform.upstream.etcd` to that or a later patch release and apply it first
       *[absent] all members must be reachable for a minor upgrade. Bring { $hosts } online, or replace it first
    }
note-plan-kubernetes-etcd-version = The Kubernetes etcd changes from { $from } to { $to }, one member at a time. { $minor ->
        [yes] You can revert the version until the last member is upgraded; after that, a rollback requires a new cluster and a pre-upgrade snapshot (`quorate snapshot save --kubernetes`)
       *[no] Its data format does not change
    }
note-plan-kubernetes-containerd-version = containerd changes from { $from } to { $to }, one node at a time. Pods keep running with their current shim. { $supported ->
        [yes] They use the new one when they are recreated
       *[no] The containerd project does not test this step: prefer one minor version at a time, or reboot each node afterwards with `quorate node reboot`
    }
note-kubernetes-containerd-back = cannot downgrade containerd from { $from } to { $to }: it may be unable to read the existing data. Set `platform.upstream.containerd` to { $from } or later
note-kubernetes-containerd-unsupported = the containerd project does not support containerd { $has } with Kubernetes { $version }. Set `platform.upstream.containerd` to a supported version: { $supported }
note-kubernetes-upstream-stays = this host uses the upstream release { $project } { $version }, and cannot return to the packaged version. Restore `{ $project }` under `platform.upstream`
note-kubernetes-upstream-unfetched = cannot install { $from } ({ $error }). Running components are not affected. With a bootstrap pair, push a bundle whose recipe lists this version under `upstream`; otherwise check `platform.upstream` in the cluster file
note-kubernetes-registry-ca = { $path } does not contain valid PEM certificates. Set `caFile` to the certificate of the CA that issued the registry's certificate
note-preflight-kubernetes-registry-plain = the password for { $registry } is sent over plain HTTP, so anyone on the network can read it. Use HTTPS, with `caFile` if necessary
note-bundle-upstream-version = this is not a full version. Use three numbers, such as 2.1.9
note-bundle-upstream-unlisted = the release's checksum file does not list { $file }. Check the version, `platforms` and `from` in the recipe
note-kubernetes-containerd-newer = the engine image would downgrade containerd from { $has } to { $comes }, which may be unable to read the existing data. Build the image without `--for` to keep the host's containerd, or with `--release trixie` for containerd 1.7
note-kubernetes-containerd = Kubernetes { $version } requires containerd { $needs }, but this host has or would install { $has }: the kubelet would not start. Select a compatible containerd in `platform.upstream`, or choose another Kubernetes version
note-kubernetes-skew = cannot change Kubernetes to { $version }: { $why ->
        [back] all control plane nodes run 1.{ $runs } or later, and minor versions cannot be downgraded. Set 1.{ $runs } again, or see “Roll back an upgrade” in docs/deploy/kubernetes.md
        [jump] a control plane node runs 1.{ $runs }, and minor versions cannot be skipped. Upgrade to 1.{ $next } first
        [absent] { $hosts } would return with an API server older than the kubelets. Bring it online, or replace it before you change the version
        [new] { $hosts } would join the control plane while other nodes still run 1.{ $runs }. Add it with the current version, then upgrade
       *[kubelets] the kubelet on { $hosts } would exceed the supported version skew. Update that node to the current version with `quorate apply`, or remove it
    }
note-plan-kubernetes-version = Kubernetes changes from { $from } to { $to }: control plane nodes one at a time, then the kubelets. { $drains ->
        [yes] Each node is drained first, waiting up to { $seconds } s for disruption budgets. You can revert the version until the last control plane node is upgraded; after that, a rollback requires a new cluster and a pre-upgrade snapshot (`quorate snapshot save --kubernetes`)
       *[no] Pods keep running
    }
note-kubernetes-swap = swap is enabled on this host. The kubelet will run, but pods may be swapped out, which weakens memory limits. Run `swapoff -a` and remove swap from /etc/fstab
note-kubernetes-secret-stays = { $name } is part of the Kubernetes PKI and cannot be rotated separately. Rotate all CAs with `quorate secret rotate --authorities`, or the encryption key with `--encryption-key`
note-kubernetes-pod-crashed = { $pod } exits at startup: { $said }
note-kubernetes-mount-missing = { $path } is listed in `mounts`, but does not exist on this node. Create it on every control plane node, then run `quorate apply` again
note-rollback-control-plane = { $why }. Restored the previous control plane configuration, and this node is ready again. Correct the cluster file, then run `quorate apply` again
note-rollback-control-plane-failed = { $why }. Restored the previous control plane configuration, but this node did not recover: { $error }. Check `journalctl -u kubelet` and /var/log/pods, then run `quorate apply` again
note-plan-kubernetes-secure-defaults = Kubernetes gets secure defaults: Secrets are encrypted at rest, profiling is disabled, an audit log is written unless you disable it, and from 1.32 anonymous clients can reach only the health endpoints. The control plane restarts twice, one node at a time. All Secrets are then rewritten and etcd is defragmented. Existing snapshots still contain plaintext Secrets. See docs/deploy/kubernetes-security.md
note-plan-kubernetes-encryption = Not all Kubernetes Secrets are encrypted with the current key yet. This run restarts the control plane where necessary, one node at a time, rewrites all Secrets and defragments etcd
note-plan-kubernetes-encryption-waits = Kubernetes Secrets cannot be encrypted with the current key while { $hosts } is unreachable. Bring it online or replace it, then run `quorate apply` again
note-kubernetes-key-missing = an encryption key is missing from { $path }. Run `quorate apply` without selecting hosts or components
note-kubernetes-secret-not-rewritten = cannot rewrite a Secret with the current key: { $why }. All Secrets remain readable. If an admission webhook rejects the update, fix or bypass that webhook, then run `quorate apply` again
note-kubernetes-purge-failed = cannot compact and defragment the etcd member { $member } ({ $error }), so it still contains old versions of Secrets. Check with `quorate status` that all members are running, then run `quorate apply` again
note-kubernetes-key-rotation = The control plane restarts three times, one node at a time. All Secrets are rewritten, and each etcd member pauses while it is defragmented. Afterwards, an earlier snapshot can only be restored with its `.pki` file.
note-kubernetes-key-rotation-resumes = This finishes an interrupted rotation and generates no new key. Secrets are rewritten if necessary, and the control plane restarts one node at a time to drop the old keys. Afterwards, an earlier snapshot can only be restored with its `.pki` file. If the new key may have been exposed too, run the command once more.
note-kubernetes-key-needs-all = cannot rotate the encryption key while hosts are unreachable. Bring them online or replace them, then retry
note-kubernetes-key-rotation-unfinished = the rotation of the encryption key is incomplete. The old key was kept, and all Secrets remain readable. To finish it, run `quorate secret rotate --encryption-key`
note-kubernetes-key-rotated = The Kubernetes encryption key was rotated. Take a new snapshot, and keep the `.pki` files of earlier ones.
note-kubernetes-snapshot-keys-missing = cannot restore this snapshot: its Secrets are encrypted with keys that neither the cluster nor { $path } has ({ $keys }). Put the `.pki` file that was saved with the snapshot at that path
note-kubernetes-waited = timed out after { $seconds } s: { $why }
note-kubernetes-certificate = cannot use this host's Kubernetes certificate ({ $error }). Run `quorate apply` to issue a new one
note-kubernetes-silent = the API server at { $address } is not responding ({ $error }). On a control plane node, check `journalctl -u kubelet` and /var/log/pods/kube-system_kube-apiserver-*, then run `quorate apply`
note-kubernetes-refuses = the API server at { $address } returned { $status } for { $path }: { $said }. Check `quorate status`, and /var/log/pods/kube-system_kube-apiserver-* on the control plane nodes
note-kubernetes-unhealthy = { $program } is unhealthy ({ $said }), so this control plane node cannot take over from the others. Check its log under /var/log/pods
note-kubernetes-unregistered = node { $node } is not registered with Kubernetes. Check `journalctl -u kubelet` on it; a deleted node registers again when its kubelet restarts
note-kubernetes-not-joined = this host cannot join Kubernetes through the endpoint { $endpoint }: { $why }. Its pods would need that endpoint to reach any service, so its kubelet was not started. Existing nodes are not affected. Make sure that the host can reach that address and port, then run `quorate apply` again
note-kubernetes-unreported = the kubelet on { $node } has not reported its status. Check `journalctl -u kubelet` there, then run `quorate apply` again
note-kubernetes-master-missing = the control plane is not deployed on this node yet. Run `quorate apply` without selecting hosts or components
note-kubernetes-not-ready = node { $node } is not ready ({ $said }), so no pods are scheduled on it. Check `journalctl -u kubelet` and the network plugin on that node
note-kubernetes-plugin-pod-failing = the network plugin on { $node } is not ready, and the host-network pod { $namespace }/{ $pod } cannot start ({ $reason }). Check `kubectl -n { $namespace } describe pod { $pod }`. To pull an image from the bundle, add its registry to `bootstrap.mirrors`
note-kubernetes-kubelets = kubelet { $version } runs on { $hosts }
note-kubernetes-kubelets-unknown = the kubelet version of { $hosts } could not be read from the Kubernetes API
note-kubelet-settings-with-version = cannot change `kubelet` and the Kubernetes version in one run: a wrong setting could not be rolled back. Apply one change, then the other
note-kubelet-starting = the kubelet has just started, and must stay healthy for a few seconds. If this persists, check `journalctl -u kubelet`
note-plan-kubelet-certificates = The kubelets on { $hosts } get serving certificates from the Kubernetes CA. Each restarts twice, one node at a time, and its pods keep running. API servers verify the certificates once all nodes have one
note-plan-kubelet-verification-postponed = API servers do not verify kubelet certificates yet, because these nodes are unreachable and may still have a self-signed one: { $hosts }. Run `quorate apply` again when they are back or removed
note-plan-kubernetes-taint-evicts = { $host } gets the taint { $taint }. Its pods that do not tolerate it are deleted immediately, regardless of disruption budgets. To move them safely, run `quorate node drain { $host }` first
note-plan-kubernetes-labels = Labels and taints added to (+) and removed from (-) { $host }: { $changes }
note-plan-kubernetes-manifests-stay = These manifests are no longer in the cluster file: { $paths }. Their objects are not deleted; use `kubectl delete -f` if you no longer need them
note-kubernetes-manifest-invalid = { $path }, line { $line }: not valid YAML, or not a Kubernetes object with `apiVersion`, `kind` and `metadata.name`. Correct the file; render charts and kustomizations first, with `helm template` or `kubectl kustomize`
note-kubernetes-manifests-empty = { $path } contains no Kubernetes objects. Add a .yaml, .yml or .json manifest, or remove the path from `manifests`
note-kubernetes-manifests-large = the manifests exceed { $mib } MiB at { $path }. Apply large sets of objects with kubectl or Helm
note-kubernetes-manifest-rejected = Kubernetes rejected an object in { $source }: { $said }. Correct the manifest, then run `quorate apply` again
note-kubernetes-secret-rejected = Kubernetes rejected the Secret at { $source }. The reason is not shown, because it may quote the Secret's values. To see it, run `kubectl apply --server-side --dry-run=server -f` on that file. Correct the manifest, then run `quorate apply` again
note-kubeconfig-name = invalid { $what ->
        [user] user name `{ $name }`. Use up to 56 letters, digits and the characters . _ @ -
        [role] role name `{ $name }`. List the roles with `kubectl get clusterroles`
       *[namespace] namespace `{ $name }`. List the namespaces with `kubectl get namespaces`
    }
note-kubeconfig-no-role = the ClusterRole { $role } does not exist. Use view, edit, admin, cluster-admin, or another role from `kubectl get clusterroles`
note-kubeconfig-no-namespace = the namespace { $namespace } does not exist. Create it with `kubectl create namespace { $namespace }`
note-kubeconfig-unknown = no valid kubeconfig has the ID { $id }. List them with `quorate kubeconfig --list`
note-kubeconfig-no-control-plane = no control plane node is reachable. Check `quorate status`
note-kubeconfig-issued = Created kubeconfig { $id } for { $user }. To revoke it, run `quorate kubeconfig --revoke { $id }`
note-kubeconfig-revoked = Revoked kubeconfig { $id } of { $user }.
kubeconfig-column-id = ID
kubeconfig-column-user = USER
kubeconfig-column-role = ROLE
kubeconfig-column-namespace = NAMESPACE
kubeconfig-column-expires = EXPIRES
note-kubernetes-still-drained = the node has left maintenance but is still cordoned. If this persists, check `journalctl -u quorate-kube-keeper`
note-kubernetes-no-service = the Kubernetes API service at { $address } is not responding, so pods on this node may be unable to reach any service. Check its kube-proxy with `kubectl -n kube-system get pods -o wide`
note-kubernetes-pod-awaited = the new { $pod } is not running. The other control plane nodes are unchanged. Check `journalctl -u kubelet` and the pod's log under /var/log/pods, then run `quorate apply` again, with the previous version if necessary
note-kubernetes-kubelet-awaited = { $node } still reports kubelet { $version }. Check `journalctl -u kubelet` there, then run `quorate apply` again
note-kubernetes-undrained = cannot drain { $node }: these pods are blocked by a disruption budget (`kubectl get pdb -A`) or are slow to terminate: { $pods }. The node was uncordoned. Add replicas or raise `drainSeconds`, then retry
note-kubernetes-bare-pods = { $node } runs pods that no controller would recreate: { $pods }. If they are not needed, delete them with kubectl, then retry
note-kubernetes-master-first = this control plane node must run the configured Kubernetes version before the add-ons are updated. Run `quorate apply` without selecting hosts or components
note-kubernetes-turn = waiting for { $master } to renew its certificates
note-kubernetes-unfetched = cannot download { $from } ({ $error }). Running components are not affected. With a bootstrap pair, push a bundle whose recipe lists this release under `kubernetes`; otherwise check `programs` in the cluster file
note-kubernetes-unpulled = cannot pull the image { $image } ({ $error }). Running components are not affected. With a bootstrap pair, push a bundle whose recipe lists this release under `kubernetes`; otherwise check `imageRepository` and `registries` in the cluster file
note-bundle-kubernetes-plain = binaries cannot be downloaded over plain HTTP, because their checksums could not be trusted either. Use an https URL or a directory
note-bundle-kubeadm = kubeadm failed to list the images of this release on this machine: { $said }
note-kubernetes-no-dns = no CoreDNS pod is ready, so pods cannot resolve service names. Check `kubectl -n kube-system describe pods -l k8s-app=kube-dns`, then run `quorate apply` again
note-kubernetes-stays = Kubernetes is running but is missing from the cluster file: applying it would terminate all pods. Restore `platform`, or remove the whole cluster with `quorate destroy`
note-kubernetes-other-snapshot = { $of ->
        [kubernetes] { $path } is a Kubernetes snapshot and would overwrite the cluster's coordination etcd. Add `--kubernetes`
       *[other] { $path } is not a Kubernetes snapshot: restoring it would terminate all pods. Use a snapshot from `quorate snapshot save --kubernetes`
    }
note-snapshot-restore-kubernetes = Kubernetes will be restored from { $path }: objects created since then are deleted, including their pods. The API, CoreDNS and kube-proxy will be down for a minute or two. Restart your own controllers afterwards
note-kubernetes-snapshot-failed = the Kubernetes etcd snapshot failed: { $error }
note-kubernetes-snapshots-late = the latest Kubernetes etcd snapshot is { $hours } h old ({ $at }): later changes cannot be recovered if all control plane nodes are lost. Last error: { $error }. Check `journalctl -u quorate-snapshots -u quorate-binlogs` on a node that takes snapshots
note-preflight-kubernetes-unsaved = { $why ->
        [none] Kubernetes snapshots are not configured: losing all control plane nodes would lose all Kubernetes state. Add `backup` under `platform`
        [shared] The Kubernetes CAs and encryption keys are not backed up, because no backup host is a control plane node. Run backups on a control host, or keep the `.pki` file from `quorate snapshot save`
       *[apart] The Kubernetes etcd is not backed up, because no control plane node has the backup directory. Run backups on a control host, or use an object store
    }
note-kubernetes-pods-stay = some pods are still running after being killed; they may be blocked on a volume. List them with `ctr --namespace k8s.io tasks list`. Reboot the host, then retry
snapshot-authorities-saved = Saved the Kubernetes CAs and encryption keys to { $path }. Keep this file with the snapshot, and protect it: it grants full access to Kubernetes.
note-kubernetes-authorities-return = The CAs in { $path } will replace the current Kubernetes CAs. The former cluster's tokens, kubeconfigs and host keys become valid again, and newer kubeconfigs stop working. If the former hosts may be compromised, run `quorate secret rotate --authorities` afterwards
note-kubernetes-authorities-missing = The snapshot is from a Kubernetes cluster with different CAs, and { $path } does not exist. Reboot all nodes one minute after the restore: services do not work until then, and `status` may not detect this. Then recreate kubeconfigs and service account token Secrets
note-kubernetes-authorities-unfit = { $path } is corrupt, or its CAs do not match the snapshot. Use the file saved with the snapshot, or move this one away to restore without CAs
note-kubernetes-restore-again = interrupted before the snapshot's CAs and encryption keys were installed: Kubernetes is down. Rerun this command
note-kubernetes-renamed = { $was } is a Kubernetes node, and nodes cannot be renamed. Restore that name in the cluster file. To change it, run `quorate node remove { $was }` and add the host again
component-kube-snapshots = Kubernetes snapshots
check-pod = pod scheduling
watch-kubernetes-quota = the etcd that stores Kubernetes data has used 80 % of its quota and will reject all writes at 100 %. See “etcd is full” in docs/recover/troubleshooting.md
note-kubernetes-quota = the etcd that stores Kubernetes data has used { $size } of { $quota } MiB and will reject all writes when full. Delete unneeded objects and defragment it: see “etcd is full” in docs/recover/troubleshooting.md
note-kubernetes-shares = Kubernetes shares the cluster's etcd. If Kubernetes fills it, the database cannot fail over. Every cluster certificate also grants access to all Kubernetes data, and root on every host, the agent and MariaDB each hold one. `etcd: own` avoids both risks, but cannot be selected after deployment
note-kubernetes-kubelet-silent = the kubelet is unhealthy ({ $said }): existing pods keep running, but this node cannot start new ones. Check `journalctl -u kubelet`, then run `quorate apply`
note-kubernetes-unscheduled = a test pod was not scheduled ({ $said }), so terminated pods are not being replaced. This is normal for up to 30 s after a control plane node fails; otherwise check `kubectl get nodes` and the scheduler logs under /var/log/pods
note-kubernetes-no-pod = the API is ready, but pods cannot be created: { $why }. Check the admission webhooks (`kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations`) and the resource quotas in kube-system
note-kubernetes-snapshots-down = all hosts with access to the snapshots are unreachable: { $hosts } ({ $error }). To take a snapshot now, run `quorate snapshot save --kubernetes FILE`. If the host of the backup directory is permanently lost, mount the directory on another control plane node, set `backup.to.directory.host` to that node, and run `quorate apply`
note-snapshot-without-authorities = This snapshot does not include the Kubernetes CAs and encryption keys, because it was not taken on a control plane node. It can be restored into this cluster until the encryption key is rotated; take another one for disaster recovery.
note-kubernetes-authorities-go = The Kubernetes client CA will be rotated: all certificate-based kubeconfigs stop working, and `quorate kubeconfig` creates new ones. Each of the three steps restarts the control plane, one node at a time, and the kubelets.
note-kubernetes-tokens-go = The API server CA and the token signing key will be rotated: copies of tokens and of that CA outside the cluster stop working. Each step evicts the pods whose service account has a role, one per controller at a time and within their disruption budgets; they lose their `emptyDir` data. Other pods keep running.
note-kubernetes-authorities-replaced = The snapshot predates a Kubernetes CA rotation. The current CAs are kept: tokens will be signed again, and pods whose service account has a role will restart
note-kubernetes-tokens-awaited = kube-controller-manager has not yet updated { $names } with the new CA and token. Check its log on the control plane nodes
note-kubernetes-restart-unready = pod restarts for the CA rotation are paused: fewer pods are ready than before in { $controllers }. Check `kubectl describe`, fix or scale down those workloads, then retry
note-kubernetes-restart-budget = a disruption budget blocks the restart of these pods for the CA rotation: { $pods }. Delete them with kubectl at a suitable time, then retry
note-kubernetes-restart-kept = { $pods } would lose API access when the old CA is removed. They are not evicted, because they have no controller or run to completion. Let them finish or recreate them with kubectl, then retry
note-kubernetes-etcd-secret-goes = The Kubernetes etcd CA will be rotated: pods that mount `rbd-etcd-secret` restart in each step. If you created that Secret yourself, delete it first; `quorate apply` recreates it.
note-kubernetes-kubeconfigs-ended = Existing kubeconfigs no longer work. Create new ones with `quorate kubeconfig`.
note-kubernetes-left-drained = this node was drained for an upgrade and is still cordoned. If the upgrade is no longer running, resume it with `quorate apply`
check-dns = CoreDNS is ready
check-network = pod network and DNS
note-kubernetes-pods-firewalled = pod traffic between this node and other nodes fails, and { $by } blocks { $what }. Any listed ports and IP-in-IP depend on the network plugin: see “Choose a network plugin” in docs/deploy/kubernetes.md. Allow the traffic with these commands, or set `firewall: managed` and run `quorate apply`
note-kubernetes-pods-isolated = pod traffic between this node and all other nodes fails. Check its network plugin, routes and firewall, and any security groups or source address checks between the nodes
note-kubernetes-pods-unreachable = pods on this node cannot reach pods on { $peers }. Check the network plugin, routes and firewalls of these nodes, and any security groups between them
note-kubernetes-pods-no-dns = pods on this node cannot resolve service names, although CoreDNS is ready. Check that UDP port 53 is allowed, and the logs of kube-proxy and CoreDNS (`kubectl -n kube-system logs -l k8s-app=kube-dns`)
note-kubernetes-pods-unchecked = The pod network was not checked on { $nodes }: no probe pod is ready there. If this persists, check `kubectl -n kube-system describe pods -l app.kubernetes.io/name=quorate-network-probe`. If there are no such pods, run `quorate apply`
note-kubernetes-forwarding-overridden = /etc/sysctl.conf disables IP forwarding, so `sysctl -p` and `sysctl --system` would interrupt pod traffic. Disable that line:
check-volumes = volume provisioning
note-kubernetes-class-taken = storage class { $class } already exists with the provisioner { $provisioner }. Set `storageClass` to another name
note-kubernetes-no-class = storage class { $class } is missing, so new claims get no volume. Run `quorate apply` to recreate it
note-kubernetes-unbound = these volume claims have been pending for over a minute, so their pods cannot start: { $claims }. Check `kubectl describe pvc`, and `journalctl -u quorate-kube-keeper` on the control plane nodes
check-pod-failover = pod failover
note-kubernetes-eviction-stalled = Kubernetes is not evicting the pods of { $nodes }: not ready for over 90 s, but without a NoExecute taint. Check the eviction flags in `controllerManager.args`, and the kube-controller-manager logs under /var/log/pods. Restarting its leader resets the eviction rate limiter
note-kubernetes-eviction-withheld = Kubernetes is deliberately delaying the eviction of pods from { $nodes }, because too many nodes are not ready. Eviction resumes when enough nodes are ready again. Check `kubectl get nodes`
note-kubernetes-no-ready-node = every node is either not ready or short of resources, so new pods cannot start. Check `kubectl describe nodes` and the pods of the network plugin
note-kubernetes-dns-missing = the Deployment kube-system/coredns does not exist, so pods cannot resolve service names. If `quorate apply` has not finished, check the network plugin and run it again. Otherwise restore the Deployment, with 0 replicas if you use another DNS server
note-kubernetes-unfenced = these pods cannot start until { $node } is fenced, because their old instances may still be running there: { $pods }. Bring { $node } back, or power it off and run `quorate node fence { $node }`
note-kubernetes-volume-busy = these pods are waiting for a ReadWriteOnce volume that is in use on { $node }: { $pods }. Stop the pod that uses it there, for example with the Deployment strategy `Recreate`, or use a ReadWriteMany claim. If no pod uses it, check `journalctl -u quorate-kube-keeper` on { $node }
note-kubernetes-volume-unreleased = { $node } has not released the volume of { $claim }, so no other node can mount it. Check `journalctl -u quorate-kube-keeper` there, and whether a process still has the volume mounted, then retry
note-kubernetes-fence-caution = Continue only if { $node } is powered off. Its pods will be deleted, and their volumes released to other nodes. If it is only disconnected or paused, two pods can write to the same volume and corrupt it.
note-kubernetes-fence-declined = fencing was not confirmed
note-kubernetes-fence-reachable = cannot fence { $node }: it responds over SSH, so its pods may still be running. Power it off first, or move its pods with `quorate node drain { $node }`
note-kubernetes-fence-ready = cannot fence { $node }: its kubelet is still reporting to Kubernetes. Power it off first
note-kubernetes-fence-unknown = cannot fence { $node }: it is not a node of a Kubernetes cluster that Quorate has deployed, and it holds no volume. Check the name with `quorate node list`
note-kubernetes-fence-no-control-plane = no control plane node is reachable. Restore the control plane, then run this command again
note-kubernetes-fenced = Fenced { $node }: its pods can start on other nodes. It accepts pods again when it returns.
note-kubernetes-volumes-held = cannot release the volumes of { $node } ({ $why }). If `quorate status` reports waiting pods, run `quorate node fence { $node }`
note-plan-kubernetes-failover = { $seconds ->
        [default] Pod failover returns to the Kubernetes default of about six minutes.
       *[other] The pods of a lost node will be replaced within { $seconds } s.
    } Existing pods keep their current tolerations until they are recreated, for example with `kubectl rollout restart`
note-kubernetes-volumes-unfenced = The ReadWriteOnce volumes of these claims are from an earlier release and are not fenced: { $claims }. When the pods of an unreachable node are replaced, two pods can write to the same volume, and a short `failoverSeconds` makes this more likely. See “Convert an unfenced volume” in docs/deploy/kubernetes.md
note-kubernetes-export-stays = cannot change the export: Kubernetes volumes are stored on { $was }, and running pods would keep writing there. First keep that export, remove `storageClass` and apply. Then stop those pods, copy the files, set the new export and restore `storageClass`
note-kubernetes-volumes-stay = Kubernetes volumes are stored under { $was }, so all nodes must keep mounting the shared storage there. To move it, first keep `mounts` unchanged, remove `storageClass` and apply. Then delete the claims and PersistentVolumes (their directories are kept) and change the mounts
note-kubernetes-volumes-there = the cluster file does not mount the shared storage at { $path } on all nodes, so pods would write these volumes to local disks: { $volumes }. Keep the mount, or first delete the claims and volumes (`kubectl delete pv`); their directories are kept
note-plan-kubernetes-firewall = `firewall: managed` will also allow pod traffic: { $what }. NodePorts and host ports of pods then become reachable from any address, and pods can reach every port of their nodes. To prevent this, remove `firewall: managed` and maintain the rules yourself: see “Open firewall ports” in docs/get-started/install.md
note-kubernetes-restore-volumes = Containers with a fenced ReadWriteOnce volume will be stopped until the restore is complete, because it also resets which node holds each volume. The files in the volumes are not restored
note-kubernetes-restore-unreachable = Continue only if these unreachable nodes are powered off: { $hosts }. Their pods cannot be stopped, and the restore can give their volumes to other nodes. Two pods could then write to the same volume and corrupt it
note-plan-kubernetes-class-goes = storage class { $class } will be removed. Existing volumes are kept, but new claims get no volume, including those of a StatefulSet that scales up
watch-kube-addons-service = a node cannot reach the Kubernetes API service, so its pods may be unable to reach any service
watch-kube-addons-network = pods on a node cannot reach pods on other nodes, or cannot resolve service names. Run `quorate status` for the cause
watch-kube-addons-dns = no CoreDNS pod is ready, so pods cannot resolve service names
watch-kube-etcd-proxy-down = a worker cannot read from etcd through its gRPC proxy
note-kubernetes-node-pressure = the node has the condition { $condition }, so its kubelet evicts pods and rejects new ones. Free that resource on the host; `kubectl describe node` shows the details
