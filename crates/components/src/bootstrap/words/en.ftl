component-bootstrap = bootstrap pair
component-sources = sources of images and packages
watch-bootstrap-standby = the bootstrap name has led to the standby for an hour; mend the primary, and run `quorate bootstrap failback`
note-bootstrap-empty = The bootstrap pair has nothing yet, and `apt-get update` fails for it. `quorate bootstrap push BUNDLE` brings a bundle
note-bootstrap-on-standby = The bootstrap name leads to the standby { $standby }{ $minutes ->
        [none] {""}
       *[other] , since { $minutes } min
    }. Run `quorate bootstrap failback` as soon as { $primary } works and is not drained
note-bootstrap-port-clash = the bootstrap pair and { $component } both want port { $port } here. Give the endpoint `bootstrap` another one, such as `ports: [5443]`
note-bootstrap-no-bind = the image of the engines has no BIND. Install { $packages } on this host, or give the endpoint `bootstrap` a virtual IP
note-bootstrap-silent = { $url } is not served at { $address } ({ $error }). See `journalctl -u quorate-bootstrap` there; `quorate apply` starts what has stopped
note-bootstrap-status = { $url } answers { $status } at { $address }. See `journalctl -u 'quorate-bootstrap*'` there; `quorate apply` starts what has stopped
note-bootstrap-behind = { $host } has generation { $has } and has missed { $newest }, so it serves nothing. It catches up from the other host. If that one is lost, run `quorate bootstrap push BUNDLE --only { $host }` with the newest bundle, or serve what it has with `quorate bootstrap rollback --only { $host }`
note-bootstrap-damaged = damaged or missing here, and not served ({ $count }): { $names }. They are fetched from the other bootstrap host; if that has none, push the bundle again, or upload the image. If it is the list `uploads` and no host has it whole, delete that file in /var/lib/quorate-bootstrap and upload all images again. Have this disk checked
note-bootstrap-unmended = { $what }. The last try to get it: { $why }
note-bootstrap-unpointed = { $name } cannot be pointed at the DNS server { $server }, so no switch would reach its clients: { $error }
note-bootstrap-no-keeper = the keeper has said nothing since the boot, so nothing is served. See `journalctl -u quorate-bootstrap-keeper`
note-bootstrap-yields = this host leaves the bootstrap name to the other one
note-bootstrap-unresolved = { $name } does not resolve here, so this host gets no images or packages. Point it at the primary bootstrap host in your DNS
note-bootstrap-unasked = { $name } does not resolve here, so this host gets no images or packages. Delegate it to the bootstrap hosts in your DNS, or begin /etc/resolv.conf with a `nameserver` line for each of { $resolvers }, and add `options timeout:1`
note-bootstrap-one-resolver = /etc/resolv.conf does not name the bootstrap host { $missing }: when the other one is lost, this host finds neither. Add `nameserver { $missing }`, in the place of a former bootstrap host if one is still there
note-plan-bootstrap-resolvers = The pair's name will be answered for by { $now } instead of { $was }. Change your delegation or every /etc/resolv.conf to that, with the host that stays in the first place beforehand: Quorate writes neither
note-bootstrap-nameless = The resolvers of { $hosts } know no name for { $address }. Pulls work without one, but DCE's guide asks for it: add reverse records (PTR) for both bootstrap hosts to your DNS
note-bootstrap-only-resolver = /etc/resolv.conf names { $resolver } alone: without it, this host finds neither bootstrap host. Add a second `nameserver`
note-bootstrap-nowhere = no host gets anything by the bootstrap name
note-bootstrap-no-room = { $directory } has { $free } MiB free, and { $needed } MiB must come. Make room there, or mount a larger filesystem; it keeps two generations
note-bootstrap-blob-differs = what came as { $digest } has another digest, and was thrown away
note-bootstrap-not-whole = this host still lacks { $names }. Push or upload again; if that does not help, `quorate bootstrap status` says what is damaged
note-bootstrap-overtaken = somebody else has pushed generation { $number } meanwhile. Look at `quorate bootstrap status`, and push again if you must
note-bootstrap-no-peer = there is no other bootstrap host to get it from
note-bootstrap-not-deployed = this host does not run the bootstrap pair yet. Run `quorate apply` first
note-bootstrap-unsure = { $host } has just started, and no other host has told it yet whether it has the newest generation. It serves after 30 s at the latest
note-bootstrap-unsound = { $path } is damaged and cannot be removed ({ $error }), so this bootstrap host serves nothing. Have its disk checked, and reboot it
note-bootstrap-port-taken = the bootstrap pair wants port { $port }, where { $process } of { $unit } listens. Stop that, or give the endpoint `bootstrap` another port; for port 53, name that server under `bootstrap.dns.server`
note-bootstrap-replaces = { $path } will be replaced, and the mirrors and accounts in it no longer used. To keep it, take { $registry } out of `bootstrap.mirrors`
note-plan-bootstrap-ends = { $name } will serve nothing any more, and the hosts lose it as their mirror and package source. What it has stays in { $directory }
note-plan-bootstrap-renamed = the bootstrap pair will be { $new }. Images and addresses that name { $name } can no longer be fetched
note-plan-bootstrap-alone = one bootstrap host will be left: when it is lost, no host gets images or packages
