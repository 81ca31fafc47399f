component-bootstrap = bootstrap pair
component-sources = image and package sources
watch-bootstrap-standby = the bootstrap endpoint has pointed to the standby for an hour. Repair the primary, then run `quorate bootstrap failback`
note-bootstrap-empty = The bootstrap pair has no bundle yet{ $packages ->
    [true] , so `apt-get update` fails for its repository
   *[false] {""}
}. Run `quorate bootstrap push BUNDLE`
note-bootstrap-on-standby = The bootstrap endpoint points to the standby { $standby }{ $minutes ->
        [none] {""}
       *[other] {" "}(for { $minutes } min)
    }. Run `quorate bootstrap failback` when { $primary } is healthy and not drained
note-bootstrap-port-clash = the bootstrap pair and { $component } both need port { $port } on this host. Set another port on the `bootstrap` endpoint, such as `ports: [5443]`
note-bootstrap-no-bind = the engine image does not include BIND. Rebuild it with `quorate engines build --for CLUSTER.YAML`, install { $packages } on this host, or give the `bootstrap` endpoint a virtual IP
note-bootstrap-silent = { $url } is not responding at { $address } ({ $error }). Check `journalctl -u quorate-bootstrap` on that host; run `quorate apply` to start stopped services
note-bootstrap-status = { $url } returned status { $status } at { $address }. Check `journalctl -u 'quorate-bootstrap*'` on that host; run `quorate apply` to start stopped services
note-bootstrap-behind = { $host } is out of date (generation { $has }, latest { $newest }) and will not serve until it has synced from the other bootstrap host. If that host is lost, push the latest bundle with `quorate bootstrap push BUNDLE --only { $host }`, or serve the old content with `quorate bootstrap rollback --only { $host }`
note-bootstrap-damaged = corrupt or missing items are not being served ({ $count }): { $names }. They are fetched from the other bootstrap host; if it has no copy, push the bundle or upload the image again. If the `uploads` index is corrupt on all hosts, delete it from /var/lib/quorate-bootstrap and upload all images again. Check this host's disk
note-bootstrap-unmended = { $what }. The last repair attempt failed: { $why }
note-bootstrap-unpointed = cannot update { $name } on the DNS server { $server }, so its clients would not follow a failover: { $error }
note-bootstrap-no-keeper = the bootstrap sync daemon has not reported since boot, so this host is not serving. Check `journalctl -u quorate-bootstrap-keeper`
note-bootstrap-yields = this host yields the bootstrap endpoint to the other bootstrap host
note-bootstrap-unresolved = this host cannot resolve { $name }, so it cannot fetch images or packages. Add a DNS record that points to the primary bootstrap host
note-bootstrap-unasked = this host cannot resolve { $name }, so it cannot fetch images or packages. Delegate the name to the bootstrap hosts in your DNS, or start /etc/resolv.conf with a `nameserver` line for each of { $resolvers } and add `options timeout:1`. With systemd-resolved, list them in `DNS=` and add `Domains=~{ $name }` in /etc/systemd/resolved.conf instead, then restart that service
note-bootstrap-one-resolver = /etc/resolv.conf does not list the bootstrap host { $missing }: if the other one fails, this host cannot resolve the bootstrap endpoint. Add `nameserver { $missing }`, replacing any former bootstrap host. With systemd-resolved, add it to `DNS=` in /etc/systemd/resolved.conf instead
note-plan-bootstrap-resolvers = The name servers for the bootstrap endpoint change from { $was } to { $now }. Quorate does not manage your DNS delegation or /etc/resolv.conf: list the remaining host first before you continue, and update them to the new servers
note-bootstrap-nameless = Reverse lookup of { $address } fails on { $hosts }. Image pulls still work, but the DCE guide requires it: add PTR records for both bootstrap hosts
note-bootstrap-only-resolver = /etc/resolv.conf lists only { $resolver }: if it fails, this host cannot resolve the bootstrap endpoint. Add a second `nameserver`. With systemd-resolved, add it to `DNS=` in /etc/systemd/resolved.conf instead
note-bootstrap-nowhere = no host can fetch from the bootstrap endpoint
note-bootstrap-no-room = not enough disk space in { $directory }: { $needed } MiB required, { $free } MiB free. Free some space, or mount a filesystem large enough for two generations
note-bootstrap-blob-differs = the received blob does not match its digest { $digest } and was discarded
note-bootstrap-not-whole = this host is still missing { $names }. Push or upload again; if that fails, check `quorate bootstrap status` for corrupt items
note-bootstrap-overtaken = a concurrent push created generation { $number }. Check `quorate bootstrap status`, and push again if necessary
note-bootstrap-no-peer = there is no other bootstrap host to sync from
note-bootstrap-not-deployed = the bootstrap pair is not deployed on this host yet. Run `quorate apply` first
note-bootstrap-witnesses-untrusted = { $host } cannot confirm that its content is current, because it does not trust the other hosts' certificates. It may have been restored from before a CA rotation. Run `quorate apply`
note-bootstrap-unsure = { $host } has just started and is waiting for another host to confirm that its generation is current. It starts serving within 30 s
note-bootstrap-uploads-behind = { $host } may lack recent uploads, for example after a snapshot restore. It serves again when it has copied them from the other host. If this persists, check its free disk space
note-bootstrap-uploads-missing = { $host } is not serving because it lacks acknowledged uploads, for example after a snapshot restore, and the other bootstrap host is unreachable or lacks them too. Bring that host online. If its uploads are lost, serve the outdated tags with `quorate bootstrap rollback --only { $host }`, which keeps the current bundle
note-bootstrap-unsound = { $path } is corrupt and cannot be deleted ({ $error }), so this bootstrap host is not serving. Check its disk, then reboot it
note-bootstrap-port-taken = the bootstrap pair needs port { $port }, which is in use by { $process } ({ $unit }). Stop that process, or set another port on the `bootstrap` endpoint. For port 53, configure the existing DNS server as `bootstrap.dns.server`
note-bootstrap-replaces = { $path } will be overwritten, and its mirrors and credentials will no longer be used. To keep it, remove { $registry } from `bootstrap.mirrors`
note-plan-bootstrap-ends = { $name } will stop serving, and the hosts will no longer use it as their mirror and package source. Its content is kept in { $directory }
note-plan-bootstrap-renamed = the bootstrap endpoint changes to { $new }. Image references and URLs that use { $name } will stop working
note-plan-bootstrap-primary = { $host } becomes the primary bootstrap host: pushes require the endpoint to point to it, and `failback` moves the endpoint there
note-plan-bootstrap-no-resolvers = { $was } will stop answering DNS queries. Remove them from your DNS delegation and from every /etc/resolv.conf; Quorate manages neither
note-bootstrap-to-be-asked = /etc/resolv.conf lists no bootstrap host. Unless your DNS delegates { $name } to them, start that file on every host with a `nameserver` line for each of { $resolvers } and add `options timeout:1`. With systemd-resolved, list them in `DNS=` and add `Domains=~{ $name }` in /etc/systemd/resolved.conf instead, then restart that service
note-plan-bootstrap-alone = only one bootstrap host will remain: if it fails, no host can fetch images or packages
