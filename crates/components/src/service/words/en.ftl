component-service = services
note-service-unwell = { $service } is unhealthy on this host: { $why }{ $unit ->
        [none] {""}
       *[other] . Check `quorate logs { $service }`
    }
note-service-not-running = it is not running
note-service-stopped = { $service } was stopped on purpose. Start it with `quorate service start { $service }`
note-service-stopping = { $service } is being stopped, but still has processes on this host. If this persists, run `quorate service stop { $service }` again, or `quorate service start { $service }`
note-plan-service-stopped = { $service } stays stopped on { $hosts }. Changes to it take effect at `quorate service start { $service }`, without a rollback
note-service-port-silent = nothing is listening on { $address }
note-service-command-fails = `{ $command }` failed: { $said }
note-service-out = it is starting or being drained
note-database-login-timeout = services were not started because { $user } cannot log in to the database at { $address } ({ $error }). Check `quorate status`, then run `quorate apply` again
note-service-missing = { $service } is not deployed here: run `quorate apply`
note-service-ended = the server exited before its health check passed
note-service-late = its health check did not pass within { $seconds } s (`startSeconds`): { $why }
note-service-not-yet = { $service } is healthy on other hosts but has never been healthy on this one: start it here too
note-service-awaited = Service { $service } has not been healthy on any host yet. Until it is started, it does not affect cluster health and its clients get the maintenance page
watch-service-inactive = a single-instance service is not active on any host
note-service-check-refused = { $service } passes its current health check on this host but fails the new one: { $why }. The gateways would stop routing to it. Fix `health` or the port in `publish`
note-service-clash = { $service } and { $other } both need { $what } on this host. Change it for the service, or move the service to other hosts
note-rollback-done = the new version failed: { $why }. This host was rolled back, and the remaining hosts were not updated
    .hint = Fix the cluster file, then run `quorate apply`
note-rollback-beside = the new version failed on the spare port: { $why }. The previous version is still running, and the remaining hosts were not updated
    .hint = Fix the cluster file, then run `quorate apply`
note-rollback-stands-in = { $why }. The new version is temporarily serving on the spare port as { $unit }, and will not be restarted if it exits
note-plan-service-spare = this update of { $service } cannot use the new spare port, because the gateways are reconfigured afterwards. To use it, apply `sparePort` in a separate change first
note-service-no-docker = { $service } requires Docker, which is not installed on this host. Install the version that the service's vendor requires, or remove `runtime` to use podman, which is installed automatically
note-rollback-failed = the new version failed: { $why }. After the rollback, the previous version also failed: { $error }. The remaining hosts were not updated
    .hint = Check shared dependencies, such as the database, with `quorate status`
note-rollback-nothing = { $why }. systemd keeps restarting the service, and the gateways send it no traffic until it is healthy
    .hint = Fix the cluster file, then run `quorate apply`
note-container-image-failed = cannot pull or load the image { $image }: { $error }. No server was restarted. Check its digest, and that this host has the archive or can reach the registry
note-container-image-other = the archive does not contain the image { $image }: { $said }. No server was restarted. Use the image ID that `{ $runtime } images --no-trunc` shows on this host
note-service-not-reached = this gateway cannot reach any healthy server of { $service }: its clients get the maintenance page. Check the firewall on those servers and, with `backendTls`, that this gateway trusts their root CA; if a port change was interrupted, run `quorate apply`
note-plan-service-port = { $service } moves to another port: its clients get the maintenance page from the last restart until the gateways are reconfigured
note-plan-routes-end = these routes to { $service } will be removed: { $routes }. Matching requests will go to another service or fail
note-plan-service-removed = { $service } will be stopped and unpublished. Its data and secrets are kept, but are not passed on to a service with another name
note-plan-tls-names = the certificate of { $endpoint } does not cover { $names }: clients that use those names will reject it
note-service-page-silent = { $url } is not responding ({ $error })
note-service-page-status = { $url } returned status { $status }
note-plan-service-password = if { $service } uses this account, its servers cannot open new database connections between the password change and their restart
note-service-cut-off = clients cannot reach { $service }: the active gateway on { $hosts } cannot reach any of its servers
note-once-runs-on = { $service } runs on { $host }
note-once-nowhere = { $service } is not healthy on any host
note-once-no-standby = this host does not count as a standby: { $service } has been down on all hosts for 30 s
note-once-no-etcd = { $service } cannot run on this host because etcd is not responding ({ $error })
note-once-failed = { $service } failed on this host, which yields it to the other hosts for now. Check `quorate logs { $service }`
note-once-fencing = this host holds the lease of { $service } and will start it once the previous host is fenced. Waiting for { $bricks }: check `journalctl -u quorate-fence` there
note-once-keeper-silent = the lease controller of { $service } has stopped reporting. Check `journalctl -u { $unit }`
note-once-address-fails = cannot assign the virtual IP of { $service } to this host ({ $error }), so clients cannot reach it. Move the service by running `quorate node drain` for this host
note-plan-once-restarts = the single-instance service { $service } will be unavailable while it restarts on { $host }; the other hosts are updated afterwards
note-service-nfs-silent = the NFS server at { $address } is not responding ({ $error })
note-export-not-served = nfs-ganesha cannot open the shared storage; see the errors above
note-once-runs-already = { $service } is a single-instance service, but { $unit } is already running on this host and would be a second writer. Run `systemctl disable --now { $unit }` on this host
note-once-was-several = cannot enable `once` for { $service } while its servers are running. Remove the service from the cluster file and apply with all its hosts reachable. Then add it again, with its files on the shared storage
note-plan-once-ends = { $service } will no longer be a single-instance service: all its hosts will run it concurrently, with unrestricted access to the same files
note-plan-once-leaves = if { $service } is running on { $hosts }, it will move to another host. A host that is unreachable now can still take it over until `quorate apply` has updated that host
note-service-ids-differ = the account svc-{ $service } has different ids (uid:gid) on its hosts, so they cannot share files: { $ids }. Set `uid: { $free }` under the service's `run` and run `quorate apply`. Then run `chown -R { $free }:{ $free }` on the directories that you created for it
note-service-zones-differ = the hosts of service { $service } are in different time zones, so its local time changes at a failover: { $zones }. Set `run.timeZone` for this service
note-service-user-differs = service { $service } uses shared storage, but its account { $user } has different ids (uid:gid): { $ids }. On one host at a time, stop the service, align the ids with `usermod -u` and `groupmod -g`, and change the owner of its files
note-preflight-uid-taken = service { $service } cannot use uid and gid { $uid }: { $other } has that number. Set `uid: { $free }`, which is free
note-plan-once-address = { $service } will permanently release { $vip } when it restarts: update its clients first
note-plan-export-address = the NFS export will permanently release { $vip }, and mounts of that address will hang. Unmount them first, and check StorageClasses and volumes that refer to it
note-service-package-twice = service { $service } needs { $package } from the host's package source, but another service uses it from the engine image. Install it manually and remove it from the `packages` of { $service }, or build the image without `--for`
note-service-packages-unknown = service { $service } needs packages that are not in this host's package lists: { $packages }. Check the names and the package sources; `apt-get update` refreshes the lists
note-service-program-missing = service { $service } needs { $program }, which does not exist on this host. Install it, or add its package to `run.packages`
note-service-tls-failed = TLS handshake with { $address } failed ({ $error }). { $cause ->
        [name] Its certificate must list the route's `backendTls.serverName` as a subject alternative name
        [validity] Renew its certificate, or correct this host's clock
        [format] Reissue its certificate as X.509 version 3, with a subject alternative name
        [protocol] It must offer TLS 1.3, or TLS 1.2 with ECDHE, on this port. Otherwise, remove `backendTls`
       *[untrusted] Put the root CA of its certificate in `backendTls.ca`, and make it send its intermediate certificates
    }
note-service-not-http2 = { $address } does not speak HTTP/2, which gRPC requires. If it expects TLS, add `backendTls` to its route
note-service-grpc-not-serving = the gRPC health service at { $address } does not report SERVING
note-service-grpc-no-status = { $address } rejected the gRPC health check of "{ $name }". Check the name in `health.grpc`, or remove that key if the server does not implement grpc.health.v1.Health
note-source-missing = { $path } does not exist. Create it, or correct the path, which is relative to the cluster file
note-source-missing-here = { $path } does not exist. `apply` fails unless this source is already deployed. Create it, or correct the path, which is relative to the cluster file
note-source-kept = { $path } does not exist on this machine, so the hosts keep their deployed version
note-source-nowhere = cannot start { $service }: its source { $path } is neither on this machine nor on a reachable host. Run `quorate apply` on a machine that has it
note-source-unreadable = cannot read { $path }: { $error }. Check its permissions
note-source-link = { $path } is a symbolic link that does not lead to a regular file inside the source. Replace it with a copy, for example with `cp -rL`
note-source-special = { $path } is a socket, pipe or device, which cannot be uploaded. Remove it from the source
note-source-name = the name of { $path } is not UTF-8 or contains control characters. Rename it
note-source-too-large = { $path } exceeds the limit for all sources of a service: { $entries } files and directories, and { $mib } MiB. Upload less, or ship it as a package or container image
note-source-public-key = { $path } contains a private key that every user on the hosts will be able to read. Add `private: true` next to `source`
note-source-changes-kind = cannot update { $service }: { $path } would change between a file and a directory, which cannot be rolled back. Use another name, or remove it in one `quorate apply` and add it in the next
note-upload-differs = the content differs from the planned version
note-upload-no-peer = no other host of the service is reachable
note-upload-failed = cannot upload { $path }: { $why }. The service was not changed on this host. Run `quorate apply` again, and do not modify the source while it runs
note-upload-unavailable = cannot restore { $path }: its source is not on this machine, and copying it from another host failed ({ $why }). Run `quorate apply` on a machine that has the source
